//! The text of the scenario that a study varies.

/// A scenario file that has been read.
#[derive(Clone, Copy, Debug)]
pub struct Source<'a> {
    /// Its path, or what problems are to call it.
    pub name: &'a str,
    /// What is in it.
    pub text: &'a str,
}
