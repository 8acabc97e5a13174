//! The lines that faxsim and a node's program exchange. These types are a versioned format of their
//! own, independent of the library's names. `schema.json` is generated from them and their doc
//! comments by a test.

mod declaration;
mod inputs;
mod outputs;
mod replies;
mod requests;
#[cfg(test)]
mod tests;
mod values;

pub(super) use declaration::{Declaration, UnansweredOutput};
pub(super) use inputs::NodeInput;
pub(super) use outputs::Action;
pub(super) use replies::{Holdings, InvalidReply, Reply, StepReply};
pub(super) use requests::{JsonText, NodeInfo, PropertyQuery, Request, ServerInfo, SpoolerInfo};

/// The version of the format. New keys of requests, new types of input and new optional keys of
/// replies do not change it.
pub(super) const VERSION: u32 = 1;
