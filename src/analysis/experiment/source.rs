//! The text of the scenario that a study varies.

/// The name and contents of a scenario file.
#[derive(Clone, Copy, Debug)]
pub struct Source<'a> {
    /// The file's path, or another name to show in error messages.
    pub name: &'a str,
    /// The file's contents.
    pub text: &'a str,
}
