//! The wording of stories up to version 0.1.0, so that the `.story` files of that time still match.

/// Each current phrase with its earlier wording, in the order in which they are replaced. A phrase
/// begins and ends with fixed text. One that ends in a full stop must end the sentence.
const PHRASES: &[(&str, &str)] = &[
    (": only the header, as the pages are already there", ": the header, since the image is there"),
    ("submits job {job} to {to}, a fax for", "gives {to} job {job}, a document for"),
    ("transfers job {job} to {to} permanently", "leaves job {job} to {to} for good"),
    (
        "starts sending job {job} to {to}, a fax for",
        "begins to send {to} job {job}, a document for",
    ),
    ("starts sending job {job} to {to} (", "begins to send {to} job {job} ("),
    (
        "reserves {parts} for {requester}'s job {job}.",
        "sets {parts} aside for job {job} of {requester}.",
    ),
    ("sets disk space", "sets room"),
    ("disk space for job", "room for job"),
    ("needs a fax modem", "needs a FAX unit"),
    ("needs rendering", "needs image processing"),
    ("its fax modem", "its FAX unit"),
    ("its rendering for job", "its image processing for job"),
    (" free and offers", " left and offers"),
    ("looks for a server to take job", "looks for a server that takes job"),
    ("for a line, to hand job {job} over in a call", "for its line, to hand job {job} over by it"),
    ("notifies {to} that job {job} has been received", "tells {to} that job {job} has come"),
    (
        "forwards {terminal}'s request for the image of job {job} to {to} (",
        "passes on to {to} that {terminal} asks for the image of job {job} (",
    ),
    ("that the client has the image", "that the terminal has the image"),
    ("acknowledges {to}'s message about job", "acknowledges what {to} told it of job"),
    ("for the status of job {job} (", "how job {job} stands ("),
    ("tells {to} to process job", "has {to} do the work of job"),
    (
        "tells {to} to keep job {job} as a second copy only",
        "has {to} keep job {job} as a second copy only",
    ),
    ("who is working on job", "who works on job"),
    ("that circulated job {job} has been read or sent", "that job {job} has been there"),
    ("sends {to} a custom message about job", "has a word with {to} about job"),
    ("over permanently", "over for good"),
    ("to continue with job", "to go on with job"),
    ("is still needed", "is still wanted"),
    ("that it is still waiting for", "that it still waits for"),
    (
        "that its help with job {job} is no longer needed",
        "that it needs nothing of it for job {job} any more",
    ),
    ("is no longer needed", "is needed no longer"),
    ("that it is not working on job", "that it does not work on job"),
    ("the outcome of job {job} is unknown", "nobody knows whether job {job} has been sent"),
    ("the number was busy", "the facsimile was busy"),
    (": there was no answer", ": nobody answered"),
    ("it has expired", "its time is over"),
    ("the call dropped", "the call broke"),
    ("and the queue was full", "and no more documents may wait"),
    ("it was lost in a disk failure", "the storage lost it"),
    (
        "The message from {from} to {to} about job {job} ({letter}) is lost.",
        "What {from} tells {to} of job {job} ({letter}) gets lost on its way.",
    ),
    (
        "The message from {from} to {to} about job {job} ({letter}) is duplicated.",
        "What {from} tells {to} of job {job} ({letter}) comes, and comes once more later.",
    ),
    (
        "The message from {from} to {to} about job {job} ({letter}) is delayed.",
        "What {from} tells {to} of job {job} ({letter}) is late on its way.",
    ),
    ("does not answer the call for job", "does not answer the call that brings job"),
    ("the caller of job {job} gets a busy signal.", "the facsimile of job {job} hears busy."),
    (
        "the call for job {job} at {server} is rejected.",
        "the call of {server} for job {job} is rejected.",
    ),
    ("No peer can help", "Nobody can help"),
    (
        "The unused reservation at {server} for {requester}'s job {job} is released.",
        "What {server} set aside for job {job} of {requester} and did not use is free again.",
    ),
    ("The call for job {job} at {server} drops", "The call of {server} for job {job} breaks off"),
    (" is interrupted.", " breaks off."),
    (" instantly.", " at once."),
    ("is confirmed at ", "is confirmed in the call of "),
    (
        "stops keeping the caller of job {job} waiting.",
        "keeps the facsimile of job {job} waiting no longer.",
    ),
    ("keeps the caller of job", "keeps the facsimile of job"),
    (
        "can't tell whether job {job} was delivered.",
        "can't tell whether the facsimile has job {job}.",
    ),
    ("is delivered again, as a duplicate.", "is delivered or reported once more."),
    ("The result of job {job} is reported again.", "Job {job} is delivered or reported once more."),
    ("is delivered after {elapsed}.", "is delivered, {elapsed} after it came."),
    ("is rejected: no server has accepted it.", "is refused: no server has taken it."),
    ("fails after {elapsed}.", "is given up, {elapsed} after it came."),
    ("no copy of it remains.", "it exists nowhere any more."),
    ("gets a busy signal for job {job}.", "finds the facsimile of job {job} busy."),
    (
        "The call for job {job} at {server} is not answered.",
        "Nobody answers the call of {server} for job {job}.",
    ),
    ("The fax modem of", "The FAX unit of"),
    ("The disk of", "The storage of"),
    ("Rendering on", "The image processing of"),
    (" goes down.", " stops."),
    (" is up again.", " runs again."),
    (" is unavailable.", " is out of use."),
    (" is idle again.", " is idle at last."),
    ("fails, and its contents are lost.", "fails and loses everything."),
    ("slows down.", "goes slow."),
    ("is back to normal speed.", "has its own pace again."),
    ("starts draining and gets", "is to be taken out of use and gets"),
    ("has finished draining.", "has nothing left to do."),
    ("stops draining and returns to service.", "is no longer to be taken out of use."),
    (" to see whether it is up", ", of which it hears nothing by the LAN"),
    ("can take no fax from", "can take no document from"),
    ("can take a fax from", "can take a document from"),
    (" faxes from", " documents from"),
    ("how many faxes it can take", "how many documents it can take"),
    ("which faxes have been received for", "what has come for"),
    ("declares {peer} dead.", "takes {peer} for dead."),
    ("via the PSTN", "by the public line"),
    ("via the LAN", "by the LAN"),
];

/// Puts `lines` into the wording of earlier versions, if the `stored` story uses it.
pub(crate) fn adopt_stored_wording(lines: &mut [String], stored: &[String]) {
    let first_difference = lines.iter().zip(stored).find(|(line, stored)| line != stored);
    if first_difference.is_some_and(|(line, stored)| in_earlier_wording(line) == *stored) {
        for line in lines {
            *line = in_earlier_wording(line);
        }
    }
}

/// Returns a line of a story as earlier versions worded it.
pub(crate) fn in_earlier_wording(line: &str) -> String {
    let mut line = line.to_owned();
    for (current, earlier) in PHRASES {
        if let Some(replaced) = replace_phrase(&line, current, earlier) {
            line = replaced;
        }
    }
    line
}

/// Replaces `phrase` in `line`, if it occurs. Each `{name}` matches the shortest possible text.
fn replace_phrase(line: &str, phrase: &str, replacement: &str) -> Option<String> {
    let mut pieces = phrase.split('{').peekable();
    let (before, mut rest) = line.split_once(pieces.next()?)?;
    let mut replacement = replacement.to_owned();
    while let Some(piece) = pieces.next() {
        let (name, fixed_text) = piece.split_once('}')?;
        let ends_sentence = pieces.peek().is_none() && fixed_text.ends_with('.');
        let value;
        (value, rest) = if ends_sentence {
            (rest.strip_suffix(fixed_text)?, "")
        } else {
            rest.split_once(fixed_text)?
        };
        replacement = replacement.replace(&format!("{{{name}}}"), value);
    }
    Some(format!("{before}{replacement}{rest}"))
}
