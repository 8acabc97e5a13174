//! On Windows: a window that is there for the program alone, because somebody has double-clicked it. It would close at once.
//! So it becomes a command line that says what to type.

use std::env;
use std::path::Path;
use std::process::Command;

use win32console::console::WinConsole;

use super::exit::Exit;
use crate::report::words;

/// Whether nobody else is in the program's window.
pub(super) fn is_own() -> bool {
    let processes = WinConsole::get_process_list().unwrap_or_default();
    processes.iter().filter(|&&id| id != 0).count() == 1
}

/// Says what to type, and reads it until the user closes the window.
pub(super) fn stay() -> Exit {
    let program = words::program();
    println!(
        "{program} is a command-line program. You can type its commands in this window.\n\
         To simulate a day at an office and open the report in your browser:\n\n  \
         {program} new office.toml\n  \
         {program} run office.toml --report monday --open\n\n\
         The first command writes a scenario file that you can edit. To list all commands:\n\n  \
         {program} --help\n"
    );
    // Ctrl-C is for the commands that are typed.
    let _ = ctrlc::set_handler(|| ());
    let own = env::current_exe().unwrap_or_default();
    let folder = own.parent().unwrap_or(Path::new("."));
    let others = env::var_os("PATH").unwrap_or_default();
    let folders = std::iter::once(folder.to_owned()).chain(env::split_paths(&others));
    let path = env::join_paths(folders).unwrap_or(others);
    if Command::new("cmd").arg("/K").env("PATH", path).status().is_ok() {
        return Exit::Fine;
    }
    println!("Could not start a command prompt. Open PowerShell in this folder.");
    let _ = std::io::stdin().read_line(&mut String::new());
    Exit::Usage
}
