//! `faxsim new --example`: the example scenarios, embedded because an installed program has no
//! `scenarios/` folder.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use super::file::write_new;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::screen;
use crate::report::format;
use crate::scenario::hint;

struct Example {
    /// The path under `scenarios/`, without the extension.
    name: &'static str,
    text: &'static str,
    /// The contents of the `.letters` file: the sequence of messages, each written as its
    /// one-letter code, that `faxsim test` expects.
    letters: Option<&'static str>,
    /// The names and contents of the call logs that the scenario reads.
    logs: &'static [(&'static str, &'static str)],
}

impl Example {
    /// Returns the scenario for a copy at `path`. The commands in its comments then name that copy
    /// instead of the file in the repository.
    fn text_for(&self, path: &Path) -> String {
        let argument = format::path_argument(path);
        // TOML allows no control character in a comment.
        if argument.contains(char::is_control) {
            return self.text.to_owned();
        }
        self.text.replace(&format!("scenarios/{}.toml", self.name), &argument)
    }
}

macro_rules! include_scenario {
    ($($path:literal),+) => {
        include_str!(concat!("../../../../scenarios/", $($path),+))
    };
}

macro_rules! example {
    ($name:literal) => {
        Example { name: $name, text: include_scenario!($name, ".toml"), letters: None, logs: &[] }
    };
    (patent $name:literal) => {
        Example {
            name: concat!("patent/", $name),
            text: include_scenario!("patent/", $name, ".toml"),
            letters: Some(include_scenario!("patent/", $name, ".letters")),
            logs: &[],
        }
    };
}

/// The built-in examples, with the most useful first.
const EXAMPLES: &[Example] = &[
    example!("one-office"),
    example!("two-data-centres"),
    example!("three-offices"),
    example!("three-departments"),
    example!("failed-modem"),
    example!("hospital-2026"),
    example!("office-1993"),
    Example {
        logs: &[
            ("north.xferfaxlog", include_scenario!("replay/north.xferfaxlog")),
            ("south.xferfaxlog", include_scenario!("replay/south.xferfaxlog")),
        ],
        ..example!("replay/hylafax")
    },
    example!("study/packet-loss"),
    example!("choices/who-helps"),
    example!("choices/own-policy"),
    example!("failover/backlog"),
    example!("failover/unequal-servers"),
    example!("failover/year"),
    example!("hardened/drain"),
    example!("hardened/shared-number"),
    example!("hardened/list-of-servers"),
    example!(patent "conventional"),
    example!(patent "embodiment-1"),
    example!(patent "embodiment-2"),
    example!(patent "embodiment-3"),
    example!(patent "embodiment-4"),
    example!(patent "embodiment-5"),
    example!(patent "claim-1"),
    example!(patent "claim-2"),
    example!(patent "claim-3"),
    example!(patent "claim-4"),
    example!(patent "claim-5"),
    example!(patent "slowdown"),
    example!(patent "overload"),
    example!("mechanisms/disk-space"),
    example!("mechanisms/busy-lines"),
    example!("mechanisms/dead-modem"),
    example!("mechanisms/overloaded-rendering"),
    example!("mechanisms/mutual-help"),
    example!("mechanisms/pstn-bypass"),
    example!("services/board"),
    example!("services/broadcast"),
    example!("services/circulation"),
    example!("services/deferred"),
    example!("services/display"),
    example!("services/dropped"),
    example!("services/mail"),
    example!("services/print"),
    example!("services/priority"),
    example!("services/retries"),
    example!("services/search"),
    example!("study/holes"),
    example!("study/neighbours"),
    example!("systems/shared-queue-send"),
];

/// Formats the name and title of each example, one on each line.
pub(super) fn list() -> String {
    let width = EXAMPLES.iter().map(|example| example.name.len()).max().unwrap_or(0);
    EXAMPLES.iter().fold(String::new(), |mut text, example| {
        let table = example.text.parse::<toml::Table>().unwrap_or_default();
        let title = table.get("title").and_then(toml::Value::as_str).unwrap_or_default();
        let _ = writeln!(text, "{:width$}  {title}", example.name);
        text
    })
}

/// Writes an example and its supporting files, either all or none. Without a `path`, prints the
/// example, or fails if it needs call logs.
pub(super) fn write(name: &str, path: Option<&Path>) -> Result<(), Failure> {
    let example = find(name)?;
    let Some(path) = path else {
        if example.logs.is_empty() {
            return screen::print(&example.text_for(Path::new("FILE")));
        }
        let message = format_args!(
            "this example comes with log files; use `faxsim new FILE --example {name}`"
        );
        return Err(Failure::new(Exit::Usage, message));
    };
    let scenario = example.text_for(path);
    let mut files = vec![(path.to_owned(), scenario.as_str())];
    files.extend(example.letters.map(|text| (path.with_extension("letters"), text)));
    let logs = example.logs.iter().map(|(name, text)| (path.with_file_name(name), *text));
    // An earlier copy of the example may have written the same logs.
    files.extend(logs.filter(|(path, text)| !fs::read(path).is_ok_and(|it| it == text.as_bytes())));
    for (written_count, (path, text)) in files.iter().enumerate() {
        let write_result = if written_count > 0 && path.exists() {
            let path = path.display();
            let message =
                format_args!("the example needs {path}, which already exists; use another folder");
            Err(Failure::new(Exit::Usage, message))
        } else {
            write_new(path, text)
        };
        write_result.inspect_err(|_| {
            for (path, _) in &files[..written_count] {
                let _ = fs::remove_file(path);
            }
        })?;
    }
    let names: Vec<_> = files.iter().map(|(path, _)| path.display().to_string()).collect();
    let file = format::path_argument(path);
    let chart = example.letters.map(|_| format!(" `faxsim trace {file}` shows its messages."));
    screen::print(&format!(
        "Wrote {}. Simulate it with `faxsim run {file}`.{}\n",
        names.join(", "),
        chart.unwrap_or_default()
    ))
}

/// Finds an example by name, or by its path in the repository.
fn find(requested: &str) -> Result<&'static Example, Failure> {
    let name = requested.trim_prefix("scenarios/");
    let name = name.trim_suffix(".toml");
    EXAMPLES.iter().find(|example| example.name == name).ok_or_else(|| {
        let names: Vec<_> = EXAMPLES.iter().map(|example| example.name).collect();
        let fallback_hint = || "`faxsim new --list-examples` lists them".to_owned();
        let contains_base_name = |it: &&&str| it.contains(name.rsplit('/').next().unwrap_or(name));
        let hint = match names.iter().filter(contains_base_name).collect::<Vec<_>>()[..] {
            [candidate] => format!("did you mean `{candidate}`?"),
            _ => hint(name, &names, fallback_hint),
        };
        Failure::new(Exit::Usage, format_args!("there is no example `{requested}`; {hint}"))
    })
}
