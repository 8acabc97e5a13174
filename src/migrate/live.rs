//! The journals of `faxsim live`.

use crate::protocol::{Input, Message, Node};

/// From this revision on, journals have today's form of every input.
const EXACT_INPUT_REVISION: u32 = 6;

/// Returns whether an input that a model `revision` has `recorded` stands for the `simulated` one.
pub(crate) fn is_same_input(recorded: Input, revision: Option<u32>, simulated: Input) -> bool {
    recorded == simulated
        || revision < Some(EXACT_INPUT_REVISION) && is_older_form(recorded, simulated)
}

/// Some `Result` and `Acknowledged` messages of an older journal have a round number where the simulation
/// has 0 or the reverse, and its clients do not mark resubmissions.
fn is_older_form(mut journal_input: Input, simulated: Input) -> bool {
    if let Input::Received { from: Node::Client(_), message: Message::Image { header, .. } } =
        &mut journal_input
    {
        header.mark_resubmission();
    }
    without_round(journal_input) == simulated || journal_input == without_round(simulated)
}

fn without_round(mut input: Input) -> Input {
    if let Input::Received {
        message: Message::Result { round, .. } | Message::Acknowledged { round, .. },
        ..
    } = &mut input
    {
        *round = 0;
    }
    input
}
