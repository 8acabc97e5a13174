//! Assigns the calls of a log to servers. A modem name may include its server, as in `north.line2`
//! or `north:ttyS0`. Otherwise a call belongs to the server of its file.

use std::borrow::Cow;

use crate::base::ordering::CompactMap;
use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::{Call, CallLog, CallOutcome, StringId};

/// The servers from which the files of a log come.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct FileServers {
    pub(crate) names: Vec<String>,
    /// For each file, the index of its server.
    pub(crate) indices: Vec<usize>,
}

/// The servers that appear in a log.
pub(crate) struct LogServers {
    /// The name of each server, or an empty string if unknown.
    pub(crate) names: Vec<String>,
    /// Server index for each modem whose name includes a server.
    by_modem: CompactMap<StringId, usize>,
    /// Server index for each file. It applies to calls whose modem name includes no server.
    by_file: Vec<usize>,
}

impl LogServers {
    pub(crate) fn new(log: &CallLog) -> Self {
        let mut servers =
            Self { names: Vec::new(), by_modem: CompactMap::new(), by_file: Vec::new() };
        let mut indices = CompactMap::new();
        let mut index_for = |key: String, name: &str| {
            *indices.entry(key).or_insert_with(|| {
                servers.names.push(name.to_owned());
                servers.names.len() - 1
            })
        };
        let mut by_modem = CompactMap::new();
        let mut by_file = vec![None; log.files.len()];
        // An expired fax has no modem, which does not make it one of a further server.
        for call in log.calls.iter().filter(|call| call.outcome != CallOutcome::Expired) {
            let modem = log.interner.resolve(call.modem);
            let file = call.file as usize;
            if let Some(server_name) = server_name_from_modem(modem) {
                by_modem
                    .entry(call.modem)
                    .or_insert_with(|| index_for(server_name.to_owned(), server_name));
            } else if by_file[file].is_none() {
                let server = log.file_servers.indices[file];
                // The slash keeps the key of a file apart from the server names taken from modems.
                by_file[file] =
                    Some(index_for(format!("/{server}"), &log.file_servers.names[server]));
            }
        }
        servers.by_modem = by_modem;
        servers.by_file = by_file.into_iter().map(Option::unwrap_or_default).collect();
        servers
    }

    /// Returns the index of the server that handled `call`.
    pub(crate) fn index_of(&self, call: &Call) -> usize {
        self.by_modem.get(&call.modem).copied().unwrap_or(self.by_file[call.file as usize])
    }

    /// Returns the name of the server that handled `call`, if known.
    pub(crate) fn name_of(&self, call: &Call) -> Option<&str> {
        Some(self.names[self.index_of(call)].as_str()).filter(|name| !name.is_empty())
    }

    /// Returns `modem`, the modem of `call`, under a name that tells its server from the others.
    pub(crate) fn qualified_modem<'m>(&self, call: &Call, modem: &'m str) -> Cow<'m, str> {
        if self.names.len() == 1 || self.by_modem.contains_key(&call.modem) {
            return modem.into();
        }
        let is_unique = |name: &&str| self.names.iter().filter(|it| it == name).count() == 1;
        match self.name_of(call).filter(is_unique) {
            Some(name) => format!("{name}:{modem}").into(),
            None => format!("server{}:{modem}", self.index_of(call) + 1).into(),
        }
    }
}

/// Returns the name of a modem without that of its server.
pub(crate) fn unqualified_modem(modem: &str) -> &str {
    server_name_from_modem(modem).map_or(modem, |server| &modem[server.len() + 1..])
}

/// Extracts the server name from a modem name.
fn server_name_from_modem(modem: &str) -> Option<&str> {
    if let Some((server_name, _)) = modem.split_once(':') {
        return Some(server_name);
    }
    let (server_name, line) = modem.rsplit_once('.')?;
    line.strip_prefix("line")?.parse::<u32>().ok().map(|_| server_name)
}

/// Removes log rotation suffixes such as `.gz`, `.1` and `-20260302` from `path`.
pub(crate) fn strip_rotation_suffix(path: &str) -> &str {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|c| c.is_ascii_digit());
    let mut rest = path;
    loop {
        let (before, after) = rest.rsplit_once(['.', '-', '_']).unwrap_or((rest, ""));
        if before.is_empty()
            || before.ends_with('/')
            || !(is_number(after) || ["gz", "old"].contains(&after))
        {
            return rest;
        }
        rest = before;
    }
}

/// Extracts the server name from a log's path: `north` from `north.xferfaxlog`, `xferfaxlog.north`
/// or `north/xferfaxlog`.
pub(crate) fn server_name_from_path(path: &str) -> &str {
    if let Some(sheet) = words::sheet_name(path) {
        return sheet;
    }
    let mut parts = path.rsplit(['/', '\\']);
    let file = parts.next().unwrap_or_default();
    match file.split_once("xferfaxlog") {
        Some(("", "")) => parts.next().unwrap_or_default(),
        Some(("", after)) => after.trim_start_matches(['.', '-', '_']),
        Some((before, _)) => before.trim_end_matches(['.', '-', '_']),
        None => file.split('.').next().unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_is_extracted_from_modem_name() {
        let server_names = ["north.line2", "north.clinic:ttyS3", "ttyS0", "a.b", "line1"]
            .map(server_name_from_modem);
        assert_eq!(server_names, [Some("north"), Some("north.clinic"), None, None, None]);
    }

    #[test]
    fn rotated_files_map_to_one_server() {
        for file in [
            "log/xferfaxlog",
            "log/xferfaxlog.1",
            "log/xferfaxlog.12.gz",
            "log/xferfaxlog-20260302.gz",
        ] {
            assert_eq!(strip_rotation_suffix(file), "log/xferfaxlog", "{file}");
        }
        assert_eq!(strip_rotation_suffix("2026.1"), "2026");
        let paths = [
            "north.xferfaxlog",
            "a/xferfaxlog-north",
            "a/north/xferfaxlog",
            "a/north.log",
            "xferfaxlog",
        ];
        assert_eq!(paths.map(server_name_from_path), ["north", "north", "north", "north", ""]);
    }
}
