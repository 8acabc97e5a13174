//! Decides which files of a log come from the same server. Pages, weeks, sheets, and lists of sent
//! and received faxes do. Files with calls in the same direction during the same period do not.

use crate::base::ordering::CompactMap;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::assembly::servers::{
    FileServers, server_name_from_path, strip_rotation_suffix,
};
use crate::scenario::call_logs::input::words::file_name;
use crate::scenario::call_logs::mapping::pattern::{Comparison, Patterns};
use crate::scenario::call_logs::{CallLog, Direction};

/// Consecutive files may overlap a little, because rows are written when their calls end. The
/// limit is the lower of this time and this fraction of the longer file.
const MAX_OVERLAP: (Span, f64) = (Span::from_secs(3_600), 0.2);

/// The first and the last time of some calls.
type Period = (Date, Date);

/// A file together with its rotated versions.
#[derive(Default)]
struct Part<'l> {
    path: &'l str,
    files: Vec<usize>,
    /// The periods of the outgoing and of the incoming calls.
    periods: [Option<Period>; 2],
    is_hylafax: bool,
}

/// Assigns the files of `log` to servers: to those that are `given`, or else by their periods.
/// `table_files` are the sorted indices of the files that are not HylaFAX logs.
pub(crate) fn assign_servers(
    log: &CallLog,
    given: &[(String, Patterns)],
    table_files: &[u32],
) -> FileServers {
    let mut periods = vec![[None; 2]; log.files.len()];
    for call in &log.calls {
        let is_table = table_files.binary_search(&call.file).is_ok();
        // Services divide their lists into pages by submission. HylaFAX logs both directions together.
        let time = call.submitted.filter(|_| is_table).unwrap_or(call.start);
        for (period, direction) in
            periods[call.file as usize].iter_mut().zip([Direction::Outgoing, Direction::Incoming])
        {
            if !is_table || call.direction == direction {
                *period = union(*period, Some((time, time)));
            }
        }
    }
    let mut result = FileServers {
        names: given.iter().map(|server| server.0.clone()).collect(),
        indices: vec![0; log.files.len()],
    };
    let mut parts: CompactMap<&str, Part<'_>> = CompactMap::new();
    for (file, path) in log.files.iter().enumerate() {
        if let Some(index) = given
            .iter()
            .position(|(_, files)| files.matches(path) || files.matches(file_name(path)))
        {
            result.indices[file] = index;
            continue;
        }
        let path = strip_rotation_suffix(path);
        let part = parts.entry(path).or_default();
        (part.path, part.is_hylafax) = (path, table_files.binary_search(&(file as u32)).is_err());
        part.periods =
            [0, 1].map(|direction| union(part.periods[direction], periods[file][direction]));
        part.files.push(file);
    }
    for server in group(parts.into_values().collect()) {
        for file in server.iter().flat_map(|part| &part.files) {
            result.indices[*file] = result.names.len();
        }
        result.names.push(server_name_from_path(server[0].path).to_owned());
    }
    result
}

/// Puts each part with the server whose files have the most similar name, among those that it fits.
fn group(parts: Vec<Part<'_>>) -> Vec<Vec<Part<'_>>> {
    let mut servers: Vec<Vec<Part<'_>>> = Vec::new();
    // Concurrent parts go first, so that the others have all servers to choose from.
    let is_alone: Vec<_> = parts
        .iter()
        .enumerate()
        .map(|(index, part)| part.fits(&parts[..index]) && part.fits(&parts[index + 1..]))
        .collect();
    let (alone, concurrent): (Vec<_>, Vec<_>) =
        parts.into_iter().zip(is_alone).partition(|entry| entry.1);
    for (part, _) in concurrent.into_iter().chain(alone) {
        let fitting = servers.iter_mut().filter(|server| part.fits(server));
        match fitting
            .min_by_key(|server| strsim::levenshtein(server[server.len() - 1].path, part.path))
        {
            Some(server) => server.push(part),
            None => servers.push(vec![part]),
        }
    }
    servers
}

impl Part<'_> {
    fn fits(&self, server: &[Self]) -> bool {
        !server.iter().any(|other| self.ran_beside(other))
    }

    fn ran_beside(&self, other: &Self) -> bool {
        for periods in self.periods.into_iter().zip(other.periods) {
            let (Some(a), Some(b)) = periods else { continue };
            let overlap = a.1.since(b.0).min(b.1.since(a.0));
            let length = a.1.since(a.0).max(b.1.since(b.0));
            // HylaFAX has no pages, so two of its logs that start on one day are those of two servers.
            if overlap > MAX_OVERLAP.0
                || overlap.as_secs_f64() > length.as_secs_f64() * MAX_OVERLAP.1
                || self.is_hylafax && other.is_hylafax && a.0.format_day() == b.0.format_day()
            {
                return true;
            }
        }
        false
    }
}

fn union(a: Option<Period>, b: Option<Period>) -> Option<Period> {
    a.into_iter().chain(b).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))
}

/// Returns the servers of `log` as a mapping lists them, each under a name of its own.
pub(crate) fn list_servers(log: &CallLog) -> Vec<(String, Patterns)> {
    let mut name_counts: CompactMap<String, usize> = CompactMap::new();
    for path in &log.files {
        *name_counts.entry(file_name(path).to_lowercase()).or_default() += 1;
    }
    let mut servers: Vec<(String, Patterns)> = Vec::new();
    for (index, name) in log.file_servers.names.iter().enumerate() {
        let mut files = Vec::new();
        for (path, _) in
            log.files.iter().zip(&log.file_servers.indices).filter(|entry| *entry.1 == index)
        {
            // Without its folder, the name holds wherever the command is run.
            files.push(if name_counts[&file_name(path).to_lowercase()] == 1 {
                file_name(path)
            } else {
                path
            });
        }
        let mut name = if name.is_empty() { format!("server{}", index + 1) } else { name.clone() };
        while servers.iter().any(|server| server.0 == name) {
            name = format!("{name}-{}", index + 1);
        }
        if !files.is_empty() {
            servers.push((name, Patterns::of_values(Comparison::Text, files)));
        }
    }
    servers
}
