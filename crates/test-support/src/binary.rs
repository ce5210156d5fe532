//! Locates the binary under test.

use std::env;
use std::sync::LazyLock;

/// Returns the absolute path of the `quorumcall` binary under test: `QUORUMCALL_BIN` if it is set,
/// or else the binary that Cargo built with the running test.
///
/// # Panics
///
/// Panics if the file does not exist, or if `QUORUMCALL_BIN` is a relative path.
pub fn quorumcall_binary() -> &'static str {
    static PATH: LazyLock<String> = LazyLock::new(|| {
        let built = || {
            // Test binaries are in `target/PROFILE/build/PACKAGE/HASH/out`.
            let test = env::current_exe().expect("the test binary's path");
            test.ancestors().nth(5).expect("a target directory").join("quorumcall")
        };
        let path = env::var_os("QUORUMCALL_BIN").map_or_else(built, Into::into);
        // Cargo runs each package's tests in a different directory.
        assert!(path.is_absolute(), "QUORUMCALL_BIN must be an absolute path");
        assert!(path.is_file(), "the binary under test is missing: {}", path.display());
        path.into_os_string().into_string().expect("a UTF-8 path")
    });
    &PATH
}
