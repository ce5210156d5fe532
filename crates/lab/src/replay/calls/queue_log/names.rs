//! Name interning, which keeps events fixed-size.

use std::collections::HashMap;

/// Interns names, assigning a number to each distinct one.
#[derive(Debug, Default)]
pub(super) struct NameInterner {
    numbers: HashMap<Box<str>, u32>,
}

impl NameInterner {
    /// Returns a name's number and whether the name is new.
    pub(super) fn number(&mut self, name: &str) -> (u32, bool) {
        if let Some(number) = self.numbers.get(name) {
            return (*number, false);
        }
        // Cannot fail: there are no more names than lines.
        let number = u32::try_from(self.numbers.len()).unwrap_or(u32::MAX);
        self.numbers.insert(name.into(), number);
        (number, true)
    }

    /// Returns the sorted names and each number's new index, making the result independent of line
    /// order.
    pub(super) fn sorted(self) -> (Vec<Box<str>>, Vec<u32>) {
        let mut names: Vec<_> = self.numbers.into_iter().collect();
        names.sort_unstable();
        let mut places = vec![0; names.len()];
        for (place, (_, number)) in (0..).zip(&names) {
            places[*number as usize] = place;
        }
        (names.into_iter().map(|(name, _)| name).collect(), places)
    }
}
