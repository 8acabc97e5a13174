//! Listens for the signals that end a command: Ctrl-C, SIGTERM and SIGHUP. One that is ignored at the start
//! stays ignored, so that `nohup` protects a study.

use std::io;

/// Calls `handler` for each signal, on a thread of its own.
#[cfg(target_os = "linux")]
pub(super) fn listen(handler: fn()) -> io::Result<()> {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

    // Bit N - 1 of the mask stands for signal N (proc_pid_status(5)).
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = mask.and_then(|mask| u128::from_str_radix(mask.trim(), 16).ok()).unwrap_or(0);
    let wanted =
        [SIGINT, SIGTERM, SIGHUP].into_iter().filter(|signal| ignored & (1 << (signal - 1)) == 0);
    let mut signals = signal_hook::iterator::Signals::new(wanted)?;
    let listener = std::thread::Builder::new().name("signals".to_owned());
    listener.spawn(move || signals.forever().for_each(|_| handler())).map(drop)
}

/// Calls `handler` for each signal, on a thread of its own. `ctrlc` takes all signals or none. If one is
/// ignored, the others therefore end the process at once, which saved runs survive.
#[cfg(not(target_os = "linux"))]
pub(super) fn listen(handler: fn()) -> io::Result<()> {
    match ctrlc::try_set_handler(handler) {
        Ok(()) | Err(ctrlc::Error::MultipleHandlers) => Ok(()),
        Err(error) => Err(io::Error::other(error)),
    }
}
