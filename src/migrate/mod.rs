//! The formats of earlier releases. Each reader of stored data calls this module before it
//! interprets anything, and then sees only today's form. Opening rewrites no file.
//!
//! | Module | Data |
//! |---|---|
//! | `folder` | The layout of output folders, and the results that have no hashes |
//! | `golden` | Golden records |
//! | `journal` | The journals in which studies kept their runs |
//! | `live` | The journals of `faxsim live` |
//! | `metrics` | The names of metrics in all stored results |
//! | `story` | The sentences of `.story` files |
//! | `study` | `study.json` |
//! | `words` | The older words in scenarios, options and action logs |
//!
//! Two parts need the types of higher layers. `scenario::migrate` has the keys and defaults of scenarios. `saved_folder`
//! shows the folders of other model revisions, and is a layer of its own, just below `cli`.
//!
//! `tests/suite/docs/layers.rs` lists the readers, and `tests/stored` has files of every release.

pub(crate) mod folder;
pub(crate) mod golden;
pub(crate) mod journal;
pub(crate) mod live;
pub(crate) mod metrics;
#[cfg(feature = "cli")]
pub(crate) mod saved_folder;
pub(crate) mod story;
pub(crate) mod study;
pub(crate) mod words;
