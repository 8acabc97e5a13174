//! Handles a start by double-click on Windows. The console window would close at once, so it is
//! turned into a command prompt with instructions.

use std::env;
use std::path::Path;
use std::process::Command;

use win32console::console::WinConsole;

use crate::cli::exit::Exit;
use crate::report::format;

/// Returns whether this process is the only one attached to its console.
pub(in crate::cli) fn is_sole_console_process() -> bool {
    let processes = WinConsole::get_process_list().unwrap_or_default();
    processes.iter().filter(|&&id| id != 0).count() == 1
}

/// Prints instructions, then runs a command prompt until the user closes it.
pub(in crate::cli) fn run_prompt() -> Exit {
    let program = format::program_name();
    println!(
        "{program} is a command-line program. You can type its commands in this window.\n\
         To simulate a day at an office and open the report in your browser:\n\n  \
         {program} new office.toml\n  \
         {program} run office.toml --report monday --open\n\n\
         The first command writes a scenario file that you can edit. To list all commands:\n\n  \
         {program} --help\n"
    );
    // Ignore Ctrl-C here: it is meant for the commands typed at the prompt.
    let _ = ctrlc::set_handler(|| ());
    let exe = env::current_exe().unwrap_or_default();
    let folder = exe.parent().unwrap_or(Path::new("."));
    let old_path = env::var_os("PATH").unwrap_or_default();
    let folders = std::iter::once(folder.to_owned()).chain(env::split_paths(&old_path));
    let path = env::join_paths(folders).unwrap_or(old_path);
    if Command::new("cmd").arg("/K").env("PATH", path).status().is_ok() {
        return Exit::Fine;
    }
    println!("Could not start a command prompt. Open PowerShell in this folder.");
    let _ = std::io::stdin().read_line(&mut String::new());
    Exit::Usage
}
