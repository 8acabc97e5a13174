//! Words for the keys that a study varies, which its charts show in place of their paths.

use crate::base::words::capitalise;
use crate::ranking::RankedStudy;
use crate::record::alternatives::{LOAD_KEY, Setting};
use crate::record::study::FILE_PREFIX;

/// The keys of a part that read well before "of" and its name.
const QUANTITIES: [(&str, &str); 6] = [
    ("lines", "Lines"),
    ("channels", "Channels"),
    ("rate", "Rate"),
    ("disk", "Disk size"),
    ("delay", "Delay"),
    ("count", "Size"),
];

impl RankedStudy<'_> {
    /// Returns the title of an axis for the key `path`, whose values have this `unit` or none.
    pub(in crate::report) fn key_title(&self, path: &str, unit: &str) -> String {
        match unit {
            _ if path == LOAD_KEY => "Load (1 = the scenario\u{2019}s traffic)".to_owned(),
            "" => self.key_label(path),
            _ if unit.starts_with('/') => format!("{} (faxes{unit})", self.key_label(path)),
            _ => format!("{} ({unit})", self.key_label(path)),
        }
    }

    /// Returns a phrase such as "Load: 2; Number of servers: 4".
    pub(in crate::report) fn describe_settings(&self, settings: &[Setting]) -> String {
        let mut phrases = Vec::new();
        for setting in settings {
            phrases.push(if FILE_PREFIX.strip_suffix('=') == Some(&setting.path) {
                setting.value.clone()
            } else {
                format!("{}: {}", self.key_label(&setting.path), setting.label())
            });
        }
        phrases.join("; ")
    }

    fn key_label(&self, path: &str) -> String {
        if let Some(section) = self.counted.get(path) {
            let noun = match section.as_str() {
                "lans" => "LANs",
                "facsimiles" => "remote fax machines",
                other => other,
            };
            return format!("Number of {noun}");
        }
        let mut segments = path.rsplit('.');
        let key = segments.next().unwrap_or(path);
        let words = capitalise(&key.replace('-', " "));
        match (segments.next(), QUANTITIES.iter().find(|(known, _)| *known == key)) {
            (None, _) => words,
            (Some(part), Some((_, quantity))) => format!("{quantity} of {part}"),
            (Some(part), None) => format!("{words}, for {part}"),
        }
    }
}
