//! The daemon as a standalone binary, equivalent to `quorumcall node`.

use std::process::ExitCode;

/// The global allocator: mimalloc, which releases freed memory incrementally. The system allocator
/// pauses for up to 16 ms after a large deallocation, such as that of a snapshot.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    node::program::main(std::env::args_os())
}
