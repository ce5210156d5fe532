//! Interposes C library functions so that simulation threads get entropy from the seed and see
//! virtual time.
//!
//! - The standard library takes its `HashMap` keys from `getrandom`, which determines the iteration
//!   order of every map.
//! - `ring` calls `getrandom` through `syscall`. Its keys and signatures vary in length, and every
//!   byte takes time on a link with a [`Rate`](super::Rate).
//! - `h2` reads the clock to expire reset streams.
//!
//! Threads that do not run a simulation get the original behaviour.

use std::cell::Cell;

use super::derive_seed;

thread_local! {
    /// State of this thread's seeded entropy source, or `None` if the thread runs no simulation.
    static ENTROPY_STATE: Cell<Option<u64>> = const { Cell::new(None) };
    /// This thread's virtual time in nanoseconds since the start of the run, or `None` if the
    /// thread runs no simulation.
    static NOW: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Seeds this thread's entropy and freezes its clocks, for the rest of the thread's lifetime.
pub(super) fn seed_thread(seed: u64) {
    ENTROPY_STATE.set(Some(derive_seed(seed, 0x0e77)));
    NOW.set(Some(0));
}

/// Sets the time that the interposed system clocks report on this thread. The time cannot be read
/// from the runtime on demand, because the allocator also reads the clock while the runtime is
/// locked.
pub(super) fn set_time(nanos: u64) {
    NOW.set(Some(nanos));
}

#[cfg(target_os = "linux")]
#[allow(unsafe_code)]
mod linux {
    use std::cell::Cell;
    use std::ffi::{CStr, c_char, c_int, c_long, c_uint, c_void};
    use std::mem::transmute;
    use std::ptr::null_mut;
    use std::sync::atomic::{AtomicPtr, Ordering::Relaxed};

    use super::{ENTROPY_STATE, NOW, derive_seed};
    use crate::sim::clock::START_MS;

    /// Initial value of the simulated monotonic clock, in nanoseconds. Large enough for code to
    /// subtract a timeout from the current instant.
    const MONOTONIC_START: u64 = 86_400 * SECOND;
    const SECOND: u64 = 1_000_000_000;

    /// The C library's original version of an interposed function.
    struct Original {
        name: &'static CStr,
        address: AtomicPtr<c_void>,
    }

    impl Original {
        const fn new(name: &'static CStr) -> Self {
            Self { name, address: AtomicPtr::new(null_mut()) }
        }

        /// Returns the address of the C library's original function. Concurrent lookups are
        /// harmless, since they yield the same result.
        fn get(&self) -> *mut c_void {
            let found = self.address.load(Relaxed);
            if !found.is_null() {
                return found;
            }
            let name: *const c_char = self.name.as_ptr();
            // SAFETY: `name` is NUL-terminated.
            let found = unsafe { libc::dlsym(libc::RTLD_NEXT, name) };
            assert!(!found.is_null(), "the C library exports {:?}", self.name);
            self.address.store(found, Relaxed);
            found
        }
    }

    type Syscall = unsafe extern "C" fn(c_long, ...) -> c_long;
    type ClockGettime = unsafe extern "C" fn(libc::clockid_t, *mut libc::timespec) -> c_int;

    static SYSCALL: Original = Original::new(c"syscall");
    static CLOCK_GETTIME: Original = Original::new(c"clock_gettime");

    /// Returns the state of this thread's seeded entropy source, or `None` if the thread runs no
    /// simulation or its thread-locals have been destroyed.
    fn entropy_state() -> Option<u64> {
        ENTROPY_STATE.try_with(Cell::get).ok().flatten()
    }

    /// Interposes `getrandom(2)`, so that simulation threads get deterministic entropy.
    ///
    /// # Safety
    ///
    /// `buffer` must be valid for writes of `length` bytes.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn getrandom(buffer: *mut c_void, length: usize, flags: c_uint) -> isize {
        let Some(mut state) = entropy_state() else {
            // SAFETY: the caller upholds the same contract.
            return unsafe { real_syscall()(libc::SYS_getrandom, buffer, length, flags) as isize };
        };
        let bytes = buffer.cast::<u8>();
        for from in (0..length).step_by(8) {
            state = derive_seed(state, 1);
            let chunk = state.to_le_bytes();
            // SAFETY: the caller guarantees `length` writable bytes, which cannot overlap `chunk`
            // on this stack.
            unsafe {
                bytes
                    .add(from)
                    .copy_from_nonoverlapping(chunk.as_ptr(), chunk.len().min(length - from));
            }
        }
        // A zero-length call only probes for the function and leaves the state unchanged.
        ENTROPY_STATE.set(Some(state));
        // Cannot overflow: no buffer is larger than `isize::MAX`.
        length as isize
    }

    fn real_syscall() -> Syscall {
        // SAFETY: this is the type of `syscall(2)`.
        unsafe { transmute::<*mut c_void, Syscall>(SYSCALL.get()) }
    }

    /// Interposes `syscall(2)`, so that simulation threads get deterministic entropy from
    /// `SYS_getrandom`. The C library's function is variadic; this version always forwards six
    /// arguments.
    ///
    /// # Safety
    ///
    /// The arguments must be valid for the system call being made.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn syscall(
        number: c_long,
        a: c_long,
        b: c_long,
        c: c_long,
        d: c_long,
        e: c_long,
        f: c_long,
    ) -> c_long {
        if number == libc::SYS_getrandom && entropy_state().is_some() {
            // SAFETY: the caller guarantees that these are valid arguments of `getrandom`.
            return unsafe { getrandom(a as *mut c_void, b as usize, c as c_uint) as c_long };
        }
        // SAFETY: the caller upholds the same contract.
        unsafe { real_syscall()(number, a, b, c, d, e, f) }
    }

    /// Interposes `clock_gettime(2)`, so that simulation threads see virtual time.
    ///
    /// # Safety
    ///
    /// `time` must be valid for writes.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn clock_gettime(clock: libc::clockid_t, time: *mut libc::timespec) -> c_int {
        let start = match clock {
            libc::CLOCK_REALTIME => Some(START_MS * 1_000_000),
            libc::CLOCK_MONOTONIC => Some(MONOTONIC_START),
            _ => None, // For example, CPU time.
        };
        let now = NOW.try_with(Cell::get).ok().flatten();
        let (Some(start), Some(now)) = (start, now) else {
            // SAFETY: this is the function's type, and the caller upholds the same contract.
            return unsafe {
                transmute::<*mut c_void, ClockGettime>(CLOCK_GETTIME.get())(clock, time)
            };
        };
        let nanos = start + now;
        // Both parts fit: seconds until the year 2554, and less than 10⁹ nanoseconds.
        let shown =
            libc::timespec { tv_sec: (nanos / SECOND) as _, tv_nsec: (nanos % SECOND) as _ };
        // SAFETY: the caller guarantees that `time` is writable.
        unsafe { time.write(shown) };
        0
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::collections::HashMap;
    use std::time::{Duration, Instant, SystemTime};

    use node::identity::NewKey;
    use openraft_rt::AsyncRuntime;

    use crate::sim::clock::START_MS;
    use crate::sim::{NodeRuntime, run};

    fn hash_map_order(seed: u64) -> Vec<u32> {
        run(seed, |_| async {
            let map: HashMap<u32, ()> = (0..100).map(|n| (n, ())).collect();
            map.into_keys().collect()
        })
    }

    #[test]
    fn map_iteration_order_is_determined_by_seed() {
        assert_eq!(hash_map_order(1), hash_map_order(1));
        assert_ne!(hash_map_order(1), hash_map_order(2));
    }

    #[test]
    fn keys_are_determined_by_seed() {
        let key = |seed| run(seed, |_| async { NewKey::generate().unwrap().pkcs8_der().to_vec() });
        assert_eq!(key(1), key(1));
        assert_ne!(key(1), key(2));
    }

    #[test]
    fn system_clocks_show_virtual_time() {
        run(1, |_| async {
            let (monotonic, wall) = (Instant::now(), SystemTime::now());
            assert_eq!(wall, SystemTime::UNIX_EPOCH + Duration::from_millis(START_MS));
            NodeRuntime::sleep(Duration::from_secs(3_600)).await;
            // The test's own host clock may drift slightly.
            assert!(
                monotonic.elapsed().abs_diff(Duration::from_secs(3_600)) < Duration::from_secs(1)
            );
            assert_eq!(wall.elapsed().unwrap(), monotonic.elapsed());
        });
    }

    #[test]
    fn other_threads_use_real_entropy_and_time() {
        let order = || {
            let thread = std::thread::spawn(|| {
                (0..100).map(|n| (n, ())).collect::<HashMap<u32, ()>>().into_keys().collect()
            });
            let order: Vec<u32> = thread.join().expect("no panic");
            order
        };
        assert_ne!(order(), order());
        assert!(SystemTime::now() > SystemTime::UNIX_EPOCH + Duration::from_millis(START_MS));
    }
}
