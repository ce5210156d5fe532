//! Copy-on-write memory shared between forks of the state.

use alloc::sync::Arc;

/// Returns a mutable reference to the value, cloning it first if a copy-on-write snapshot of the
/// state shares it.
///
/// Equivalent to [`Arc::make_mut`], but small enough to inline, which matters at about ten calls
/// per command. There must be no weak references.
#[inline]
pub(crate) fn make_mut<T: Clone>(shared: &mut Arc<T>) -> &mut T {
    if Arc::strong_count(shared) > 1 {
        copy(shared);
    }
    match Arc::get_mut(shared) {
        Some(value) => value,
        None => unreachable!("the value must be uniquely owned"),
    }
}

#[cold]
fn copy<T: Clone>(shared: &mut Arc<T>) {
    *shared = Arc::new(T::clone(shared));
}
