//! The formats of earlier releases. Each reader of stored data calls this module before it
//! interprets anything, and then sees only today's form. Opening rewrites no file.
//!
//! | Module | Data |
//! |---|---|
//! | `commands` | Stored command lines, and the keys of saved answers |
//! | `folder` | The layout of output folders, and the results that have no hashes |
//! | `golden` | Golden records |
//! | `journal` | The journals and run logs of a study |
//! | `live` | The journals of `faxsim live` |
//! | `metrics` | The names of metrics in all stored results |
//! | `story` | The sentences of `.story` files |
//! | `study` | `study.json` and `origin.json` |
//! | `words` | The older words in scenarios, options and action logs |
//!
//! Two migrations need the types of a higher layer, and so are there under the same name:
//! `scenario::migrate` has the keys and defaults of scenarios, and `sizing::failover::migrate` the results
//! of a failure analysis without a saved answer.
//!
//! `tests/suite/docs/layers.rs` lists the readers, and `tests/stored` has files of every release.

pub(crate) mod commands;
pub(crate) mod folder;
pub(crate) mod golden;
pub(crate) mod journal;
pub(crate) mod live;
pub(crate) mod metrics;
pub(crate) mod story;
pub(crate) mod study;
pub(crate) mod words;
