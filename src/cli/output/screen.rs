//! Presents output to the user: printing to standard output, the terminal width, and opening pages
//! in a browser.

use std::borrow::Cow;
use std::io::{self, BufWriter, ErrorKind, IsTerminal as _, StdoutLock, Write};
use std::path::Path;

use clap::CommandFactory as _;

use crate::cli::Cli;
use crate::cli::exit::{Exit, Failure};
use crate::report::model::Report;
use crate::report::screen::{Screen, wrap};
use crate::report::{format, page};

/// The width of a pipe, and of a terminal that does not tell its own.
const DEFAULT_WIDTH: u16 = 100;

/// Returns the output width in columns, from `COLUMNS` or else the terminal.
pub(in crate::cli) fn width() -> u16 {
    let stated = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    match stated.or_else(|| comfy_table::Table::new().width()) {
        None | Some(0) => DEFAULT_WIDTH,
        Some(columns) => columns,
    }
}

/// Lays out `report` for the terminal. `folder` is that of its page, if one has been written.
pub(in crate::cli) fn render(report: &Report, shows_all: bool, folder: Option<&Path>) -> String {
    let page = folder.map(|folder| folder.join(page::FILE).display().to_string());
    Screen { width: width().into(), shows_all, page: page.as_deref() }.render(report)
}

/// Lays out the start of `report`, which [`render`] repeats.
pub(in crate::cli) fn render_opening(report: &Report) -> String {
    Screen { width: width().into(), shows_all: false, page: None }.render_opening(report)
}

/// Prints `message` to standard error, ignoring write errors. On a terminal its first line is wrapped.
/// Further lines quote a file or a command.
pub(in crate::cli) fn print_message(message: &str) {
    let message = format::sanitise_for_terminal(message);
    let mut text = message.clone();
    if io::stderr().is_terminal() {
        let first = message.lines().next().unwrap_or_default();
        let lines = wrap(first, width().into());
        text.replace_range(..first.len(), &lines.join("\n"));
    }
    let _ = writeln!(io::stderr(), "{text}");
}

/// Replaces `faxsim` with the running program's name in the commands that `text` suggests. The
/// names differ in a user's program that is built on this library.
pub(in crate::cli) fn with_program_name(text: &str) -> Cow<'_, str> {
    let program = format::program_name();
    if program == "faxsim" {
        return Cow::Borrowed(text);
    }
    let cli = Cli::command();
    let subcommands = cli.get_subcommands().map(clap::Command::get_name);
    Cow::Owned(subcommands.fold(text.to_owned(), |text, subcommand| {
        text.replace(&format!("faxsim {subcommand}"), &format!("{program} {subcommand}"))
    }))
}

/// Prints `text`, adapting suggested commands to the program's name. For large output, use
/// [`stream`]. ANSI styles are kept only on a terminal and without `NO_COLOR`. A broken pipe is
/// ignored, so that the command still finishes its remaining work.
pub(in crate::cli) fn print(text: &str) -> Result<(), Failure> {
    let mut out = anstream::stdout().lock();
    let mut text = with_program_name(text);
    if io::stdout().is_terminal() {
        text = format::sanitise_for_terminal(&text).into();
    }
    let printed = out.write_all(text.as_bytes()).and_then(|()| out.flush());
    match printed {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(Failure::printing(&error)),
        _ => Ok(()),
    }
}

/// Returns buffered standard output, for large amounts of unstyled text.
pub(in crate::cli) fn stream() -> BufWriter<StdoutLock<'static>> {
    BufWriter::with_capacity(1 << 16, io::stdout().lock())
}

/// Opens `page` in the user's browser.
pub(in crate::cli) fn open(page: &Path) -> Result<(), Failure> {
    ::open::that_detached(page).map_err(|_| {
        let message = format_args!("cannot open {}: no browser could be started", page.display());
        Failure::new(Exit::Unwritable, message)
    })
}
