//! What a user sees: standard output, how wide it is, and how text gets there; and a page in a browser.
//! Never knows what is said.

use std::borrow::Cow;
use std::io::{self, BufWriter, ErrorKind, StdoutLock, Write};
use std::path::Path;

use clap::CommandFactory as _;

use super::Cli;
use super::exit::{Exit, Failure};
use crate::report::format;

/// Columns: what `COLUMNS` says, else the terminal's; `None` where neither is known.
pub(super) fn width() -> Option<u16> {
    let columns = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    columns.or_else(|| comfy_table::Table::new().width()).filter(|&columns| columns > 0)
}

/// The same text, with the commands that it proposes by the program's own name.
pub(super) fn in_own_name(text: &str) -> Cow<'_, str> {
    let program = format::program_name();
    if program == "faxsim" {
        return Cow::Borrowed(text);
    }
    let commands = Cli::command();
    let verbs = commands.get_subcommands().map(clap::Command::get_name);
    Cow::Owned(verbs.fold(text.to_owned(), |text, verb| {
        text.replace(&format!("faxsim {verb}"), &format!("{program} {verb}"))
    }))
}

/// Prints a text of moderate length. Its styles stay only where they are wanted: on a terminal,
/// and without `NO_COLOR`. A reader who has gone has seen enough: what is still to be done is done.
pub(super) fn print(text: &str) -> Result<(), Failure> {
    let mut out = anstream::stdout().lock();
    let printed = out.write_all(in_own_name(text).as_bytes()).and_then(|()| out.flush());
    match printed {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(Failure::printing(&error)),
        _ => Ok(()),
    }
}

/// Standard output for much text without styles.
pub(super) fn stream() -> BufWriter<StdoutLock<'static>> {
    BufWriter::with_capacity(1 << 16, io::stdout().lock())
}

/// Shows a page in the user's browser.
pub(super) fn open(page: &Path) -> Result<(), Failure> {
    ::open::that_detached(page).map_err(|_| {
        let message = format_args!("cannot open {}: no browser could be started", page.display());
        Failure::new(Exit::Unwritable, message)
    })
}
