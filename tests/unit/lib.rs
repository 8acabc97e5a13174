//! Empty: `cargo package` packages every default member, and each needs a target in its own folder.
