//! Enforces the layered architecture by scanning the source text: which module may use which other.
//! Some folders of `analysis` and `sizing` count as layers of their own. Also checks
//! that protocol code avoids sources of nondeterminism. Comments are ignored.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use regex_lite::Regex;

use crate::support::repository;

/// The layers in which some folders are layers of their own.
const DIVIDED: [&str; 3] = ["migrate", "analysis", "sizing"];

/// The features that stand on top of the core.
const FEATURES: [&str; 2] = ["sizing", "fitting"];

/// The one file that names a higher layer: the library's users find all analyses in one module.
const FACADE: &str = "src/analysis/mod.rs";

/// The one dependency that points upwards: a failure is analysed together with its remedies.
const CYCLE: (&str, &str) = ("sizing::impacts", "sizing::design");

/// The modules that search or simulate, and get their runs from their callers.
const WITHOUT_IO: [&str; 7] = [
    "simulation",
    "analysis::experiment",
    "sizing::cases",
    "sizing::capacity",
    "sizing::impacts",
    "sizing::design",
    "sizing::what_if",
];

/// Each part of `migrate` with the files that may call it, which are the readers of its data.
const MIGRATE_CALLERS: [(&str, &[&str]); 7] = [
    (
        "folder",
        &[
            "analysis/store/folder.rs",
            "analysis/study_store/manifest.rs",
            "analysis/study_store/output_folder.rs",
            "test_runner/find.rs",
        ],
    ),
    ("golden", &["verify/golden/file.rs", "verify/golden/transcript.rs"]),
    ("live", &["cli/commands/replay/journals.rs"]),
    ("metrics", &["analysis/study_store/run_values.rs"]),
    ("saved_folder", &["cli/commands/merge.rs", "cli/commands/plot/selection.rs"]),
    // The unit tests of `report` check the earlier wording of each sentence.
    ("story", &["test_runner/golden.rs", "report/story/message.rs", "report/story/news/tests.rs"]),
    (
        "words",
        &[
            "analysis/mod.rs",
            "cli/options/older_words.rs",
            "analysis/experiment/design.rs",
            "scenario/migrate.rs",
            "scenario/sections/expect.rs",
            "scenario/action_log.rs",
            "scenario/sections/design.rs",
            "scenario/sections/faults.rs",
            "scenario/sections/policy_names.rs",
            "scenario/sections/study.rs",
            "scenario/syntax/section.rs",
            "scenario/syntax/spelling.rs",
            "sizing/failover/request.rs",
            "node/systems/registry.rs",
            "test_runner/cases.rs",
        ],
    ),
];

/// Matches code that tells model revisions apart by their numbers.
const NUMBERED_REVISION: &str = concat!(
    r"(?i)revision\b(\(\))?\s*([<>]=?|[=!]=|: u32 =|\.unwrap_or\()\s*(Some\()?\d",
    r"|\d\)?\s*([<>]=?|[=!]=)\s*[\w.]*revision\b",
);

/// Matches the names of older formats, also in comments.
const OLDER_FORMAT: &str = concat!(
    r"(?i)\brevisions? \d|version ?1 (record|file|golden)|\bVersion1\b",
    r"|--rules\b|--survive-server|\ball-counts|\blog_hashes\b|\bask-in-turn\b",
);

/// Each layer with the lower ones that it may use besides `base` and `migrate`, from the lowest up.
const LAYERS: &[(&str, &[&str])] = &[
    ("base", &[]),
    ("protocol", &[]),
    ("models", &[]),
    ("record", &["protocol", "models"]),
    ("ranking", &["record"]),
    ("migrate", &["protocol", "record"]),
    ("node", &["protocol", "models"]),
    ("scenario", &["protocol", "models", "record", "node"]),
    ("simulation", &["protocol", "models", "record", "node", "scenario"]),
    ("verify", &["protocol", "record", "node", "scenario", "simulation"]),
    // A report never simulates.
    ("report", &["protocol", "record", "ranking", "scenario"]),
    ("trace", &["protocol", "record", "node", "scenario", "simulation", "verify", "report"]),
    ("analysis::experiment", &["protocol", "record", "scenario", "simulation"]),
    (
        "analysis::study_store",
        &["record", "ranking", "node", "scenario", "report", "analysis::experiment"],
    ),
    (
        "analysis",
        &[
            "protocol",
            "record",
            "ranking",
            "node",
            "scenario",
            "simulation",
            "report",
            "analysis::experiment",
            "analysis::study_store",
        ],
    ),
    (
        "test_runner",
        &[
            "protocol",
            "record",
            "node",
            "scenario",
            "simulation",
            "verify",
            "report",
            "trace",
            "analysis::experiment",
            "analysis::study_store",
            "analysis",
        ],
    ),
    ("sizing::results", &["record", "ranking", "scenario"]),
    (
        "sizing::cases",
        &["record", "scenario", "simulation", "analysis::experiment", "sizing::results"],
    ),
    (
        "sizing::capacity",
        &[
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "sizing::results",
            "sizing::cases",
        ],
    ),
    (
        "sizing::impacts",
        &[
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "sizing::results",
            "sizing::cases",
        ],
    ),
    (
        "sizing::design",
        &[
            "protocol",
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "sizing::results",
            "sizing::cases",
            "sizing::capacity",
            "sizing::impacts",
        ],
    ),
    ("sizing::report", &["record", "scenario", "report", "sizing::results"]),
    (
        "sizing::what_if",
        &[
            "node",
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "report",
            "sizing::results",
            "sizing::cases",
            "sizing::capacity",
            "sizing::design",
            "sizing::report",
        ],
    ),
    (
        "sizing::plan",
        &[
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "report",
            "analysis::study_store",
            "analysis",
            "sizing::results",
            "sizing::cases",
            "sizing::capacity",
            "sizing::design",
            "sizing::report",
        ],
    ),
    (
        "sizing::failover",
        &[
            "record",
            "scenario",
            "simulation",
            "analysis::experiment",
            "report",
            "analysis::study_store",
            "analysis",
            "sizing::results",
            "sizing::cases",
            "sizing::capacity",
            "sizing::impacts",
            "sizing::design",
            "sizing::report",
            "sizing::plan",
        ],
    ),
    ("fitting", &["protocol", "record", "scenario", "simulation"]),
    (
        "migrate::saved_folder",
        &[
            "record",
            "scenario",
            "report",
            "analysis::experiment",
            "analysis::study_store",
            "analysis",
        ],
    ),
    (
        "cli",
        &[
            "migrate::saved_folder",
            "protocol",
            "models",
            "node",
            "record",
            "ranking",
            "scenario",
            "simulation",
            "analysis::experiment",
            "verify",
            "report",
            "analysis::study_store",
            "trace",
            "test_runner",
            "analysis",
            "fitting",
            "sizing::results",
            "sizing::report",
            "sizing::what_if",
            "sizing::plan",
            "sizing::failover",
        ],
    ),
    ("main", &["cli"]),
];

/// Names that would let the protocol code depend on more than its inputs: on clocks, hash order,
/// floating-point arithmetic, randomness or files.
const FORBIDDEN_IN_PROTOCOL: [&str; 12] = [
    "engine",
    "statistics",
    "user_files",
    "std::time",
    "Instant",
    "SystemTime",
    "HashMap",
    "HashSet",
    "f32",
    "f64",
    "rand",
    "rand_chacha",
];

/// A source file, without its comments.
struct SourceFile {
    /// The path relative to the project root.
    path: String,
    /// The module of [`LAYERS`] that contains the file.
    module: String,
    /// The module nesting depth: 1 for a top-level module.
    depth: usize,
    text: String,
}

fn collect_rust_files(folder: &Path, files: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("the source folder is readable") {
        let path = entry.expect("the directory entry is readable").path();
        if path.is_dir() {
            collect_rust_files(&path, files);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
}

fn read_sources() -> Vec<SourceFile> {
    let root = repository();
    let mut files = Vec::new();
    collect_rust_files(&root.join("src"), &mut files);
    files.sort();
    let read = |path: &PathBuf| {
        let relative_path =
            path.strip_prefix(root).expect("the path is inside the project").display().to_string();
        let module_path = path
            .strip_prefix(root.join("src"))
            .expect("the path is inside `src`")
            .with_extension("");
        let modules: Vec<_> =
            module_path.iter().map(|part| part.to_str().expect("the path is UTF-8")).collect();
        let depth = modules.len() - usize::from(modules.last() == Some(&"mod"));
        let text = fs::read_to_string(path).expect("a source file is text");
        let module = match modules[..] {
            [top, folder, ..] => layer_of(top, folder),
            _ => modules[0].to_owned(),
        };
        SourceFile { path: relative_path, module, depth, text: without_comments(&text) }
    };
    let sources: Vec<_> = files.iter().map(read).collect();
    assert!(sources.len() > LAYERS.len(), "the sources are found");
    sources
}

fn without_comments(text: &str) -> String {
    text.lines().map(|line| line.split("//").next().unwrap_or_default().to_owned() + "\n").collect()
}

fn leading_identifier(text: &str) -> &str {
    let is_delimiter = |ch: char| !ch.is_alphanumeric() && ch != '_';
    &text[..text.find(is_delimiter).unwrap_or(text.len())]
}

/// Returns the first segment of the Rust path at the start of `rest`, the text after a prefix such
/// as `crate::`. If `rest` starts with a list in braces, returns the first segment of each path in
/// the list.
fn first_segments(rest: &str) -> Vec<&str> {
    let rest = rest.trim_start();
    let Some(list) = rest.strip_prefix('{') else { return vec![leading_identifier(rest)] };
    let mut segments = Vec::new();
    let mut brace_depth = 1;
    let mut at_item_start = true;
    for (offset, ch) in list.char_indices() {
        match ch {
            '{' => brace_depth += 1,
            '}' => brace_depth -= 1,
            ',' if brace_depth == 1 => at_item_start = true,
            _ if at_item_start && !ch.is_whitespace() => {
                segments.push(leading_identifier(&list[offset..]));
                at_item_start = false;
            }
            _ => {}
        }
        if brace_depth == 0 {
            break;
        }
    }
    segments
}

/// Returns the line number and first segment of every path in `text` that follows `prefix`.
fn find_paths<'t>(text: &'t str, prefix: &str) -> Vec<(usize, &'t str)> {
    let mut paths = Vec::new();
    for (offset, _) in text.match_indices(prefix) {
        let previous_char = text[..offset].chars().next_back().unwrap_or(' ');
        if previous_char.is_alphanumeric() || previous_char == '_' {
            continue;
        }
        let line = text[..offset].matches('\n').count() + 1;
        for segment in first_segments(&text[offset + prefix.len()..]) {
            paths.push((line, segment));
        }
    }
    paths
}

/// Returns the layer that contains the module `top::folder`.
fn layer_of(top: &str, folder: &str) -> String {
    let path = format!("{top}::{folder}");
    if LAYERS.iter().any(|(layer, _)| *layer == path) { path } else { top.to_owned() }
}

/// Returns the line number and name of every layer that `text` refers to: through `crate::`,
/// through `faxsim::`, or through `super::` repeated `depth` times, where `depth` is the file's
/// module nesting depth. Other items at the crate root are returned too.
fn find_module_uses(text: &str, depth: usize) -> Vec<(usize, String)> {
    let mut uses = Vec::new();
    for root_prefix in ["crate::", "faxsim::", &"super::".repeat(depth)] {
        let mut folders = Vec::new();
        for top in DIVIDED {
            for (line, folder) in find_paths(text, &format!("{root_prefix}{top}::")) {
                folders.push((line, layer_of(top, folder)));
            }
        }
        for (line, module) in find_paths(text, root_prefix) {
            if !DIVIDED.contains(&module) || folders.iter().all(|folder| folder.0 != line) {
                uses.push((line, module.to_owned()));
            }
        }
        uses.extend(folders);
    }
    uses
}

/// Like [`find_module_uses`], but also finds the folders of a divided layer that name each other through `super::`.
fn find_dependencies(source: &SourceFile) -> Vec<(usize, String)> {
    let mut uses = find_module_uses(&source.text, source.depth);
    if let Some((top, _)) = source.module.split_once("::") {
        for (line, folder) in find_paths(&source.text, &"super::".repeat(source.depth - 1)) {
            uses.push((line, format!("{top}::{folder}")));
        }
    }
    uses
}

fn position_of(layer: &str) -> Option<usize> {
    LAYERS.iter().position(|(name, _)| *name == layer)
}

/// Returns whether `source` is part of `migrate`, or a migration within a higher layer.
fn is_migration(source: &SourceFile) -> bool {
    leading_identifier(&source.module) == "migrate"
        || Path::new(&source.path).ends_with("migrate.rs")
}

/// Returns the paths that start with an imported `migrate`.
fn short_migrate_paths(source: &SourceFile) -> Vec<(usize, &str)> {
    if source.text.contains("use crate::migrate;") {
        find_paths(&source.text, "migrate::")
    } else {
        Vec::new()
    }
}

fn is_feature(module: &str) -> bool {
    FEATURES.contains(&leading_identifier(module))
}

#[test]
fn scanner_finds_every_form_of_module_use() {
    let text = "use crate::units::Span;\nfn f(a: crate::ids::JobId) {}\n\
        use crate::{\n    engine::{Queue, network},\n    scenario,\n};\n\
        use super::super::report;\nuse super::cli;\nlet x = faxsim::systems::ALL;\n";
    let found: Vec<_> = find_module_uses(text, 2).into_iter().collect();
    let expected = [(1, "units"), (2, "ids"), (3, "engine"), (3, "scenario"), (9, "systems")];
    let expected = expected.into_iter().chain([(7, "report")]);
    assert_eq!(found, expected.map(|(line, module)| (line, module.to_owned())).collect::<Vec<_>>());
    let folders =
        find_module_uses("use crate::sizing::{plan, cases::Case};\nuse crate::sizing;", 1);
    let expected = [(2, "sizing"), (1, "sizing::plan"), (1, "sizing::cases")];
    assert_eq!(folders, expected.map(|(line, module)| (line, module.to_owned())));
    assert!(
        find_module_uses(&without_comments("// crate::cli\n/// [`crate::cli`]\n"), 1).is_empty()
    );
}

#[test]
fn every_module_is_assigned_to_a_layer() {
    let modules: BTreeSet<_> = read_sources().into_iter().map(|source| source.module).collect();
    let listed: BTreeSet<_> = LAYERS.iter().map(|(module, _)| (*module).to_owned()).collect();
    let unlisted: Vec<_> = modules
        .difference(&listed)
        .filter(|module| !["lib", "internals", "tests", "sizing"].contains(&module.as_str()))
        .collect();
    assert!(unlisted.is_empty(), "{unlisted:?}: add these modules to LAYERS");
    let stale: Vec<_> = listed.difference(&modules).collect();
    assert!(stale.is_empty(), "{stale:?}: LAYERS lists modules that do not exist");
}

#[test]
fn crate_root_lists_the_layers_in_order() {
    let root = fs::read_to_string(repository().join("src/lib.rs")).unwrap();
    let declaration = Regex::new(r"(?m)^(?:pub )?mod (\w+);").unwrap();
    let declared: Vec<_> =
        declaration.captures_iter(&root).map(|found| found[1].to_owned()).collect();
    let mut expected: Vec<_> = LAYERS.iter().map(|(layer, _)| leading_identifier(layer)).collect();
    expected.dedup();
    expected.retain(|layer| *layer != "main");
    // `migrate` has a second layer, further up.
    expected.remove(expected.iter().rposition(|layer| *layer == "migrate").unwrap());
    expected.extend(["internals", "tests"]);
    assert_eq!(declared, expected);
}

#[test]
fn allowed_dependencies_point_only_to_lower_layers() {
    for (layer, (module, allowed)) in LAYERS.iter().enumerate() {
        for dependency in *allowed {
            let is_below = LAYERS[..layer].iter().any(|(other, _)| other == dependency);
            assert!(is_below, "{module} may use {dependency}, which is not below it");
        }
    }
}

#[test]
fn modules_use_only_allowed_dependencies() {
    let mut violations = Vec::new();
    for source in read_sources() {
        let Some((_, allowed)) = LAYERS.iter().find(|(module, _)| *module == source.module) else {
            continue;
        };
        for (line, dependency) in find_dependencies(&source) {
            let is_module =
                LAYERS.iter().any(|(module, _)| *module == dependency) || dependency == "sizing";
            let statement = source.text.lines().nth(line - 1).unwrap_or_default();
            let is_in_facade =
                Path::new(&source.path) == Path::new(FACADE) && statement.starts_with("pub use ");
            // `MIGRATE_CALLERS` restricts the uses of `migrate`.
            let is_allowed = dependency == "base"
                || dependency == "migrate" && position_of(&source.module) > position_of("migrate")
                || allowed.contains(&dependency.as_str())
                || (source.module.as_str(), dependency.as_str()) == CYCLE
                || is_in_facade;
            if is_module && dependency != source.module && !is_allowed {
                let SourceFile { path: file_path, module, .. } = &source;
                violations.push(format!(
                    "{file_path}:{line}: uses {dependency}; {module} may use {allowed:?}"
                ));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn library_does_not_use_its_own_internals() {
    for source in read_sources() {
        let uses = find_dependencies(&source);
        assert!(uses.iter().all(|(_, module)| module != "internals"), "{}", source.path);
    }
}

#[test]
fn only_the_command_line_uses_the_features() {
    for (module, allowed) in LAYERS {
        for dependency in allowed.iter().filter(|dependency| is_feature(dependency)) {
            let is_within_feature = leading_identifier(module) == leading_identifier(dependency);
            assert!(is_within_feature || *module == "cli", "{module} may use {dependency}");
        }
    }
}

#[test]
fn only_the_readers_of_stored_data_call_migrate() {
    let mut callers = BTreeSet::new();
    for source in
        read_sources().iter().filter(|source| leading_identifier(&source.module) != "migrate")
    {
        let path = source.path.replace('\\', "/");
        for (_, part) in find_paths(&source.text, "crate::migrate::")
            .into_iter()
            .chain(short_migrate_paths(source))
        {
            callers.insert((part.to_owned(), path.clone()));
        }
    }
    let mut listed = BTreeSet::new();
    for (part, files) in MIGRATE_CALLERS {
        listed.extend(files.iter().map(|file| (part.to_owned(), format!("src/{file}"))));
    }
    let differences: Vec<_> = callers.symmetric_difference(&listed).collect();
    assert!(differences.is_empty(), "{differences:?}: the calls differ from MIGRATE_CALLERS");
}

#[test]
fn scanner_finds_numbered_revisions() {
    let pattern = Regex::new(NUMBERED_REVISION).unwrap();
    for code in [
        "revision <= Some(6)",
        "journal.revision() == 5",
        "4 > self.revision",
        "const ROOT_CAUSE_REVISION: u32 = 4;",
        "file.revision.unwrap_or(2)",
    ] {
        assert!(pattern.is_match(code), "{code}");
    }
    assert!(!pattern.is_match("journal.revision() != REVISION"));
}

#[test]
fn only_migrate_knows_older_formats() {
    let patterns = [NUMBERED_REVISION, OLDER_FORMAT].map(|pattern| Regex::new(pattern).unwrap());
    let mut violations = Vec::new();
    for source in read_sources() {
        let path = &source.path;
        if is_migration(&source) || Path::new(path) == Path::new("src/record/revision.rs") {
            continue;
        }
        let text = fs::read_to_string(repository().join(path)).unwrap();
        for (number, line) in (1..).zip(text.lines()) {
            if patterns.iter().any(|pattern| pattern.is_match(line)) {
                violations.push(format!("{path}:{number}: {}", line.trim()));
            }
        }
    }
    assert!(violations.is_empty(), "move these to `migrate`:\n{}", violations.join("\n"));
}

#[test]
fn one_place_tests_the_revision_of_a_folder() {
    let comparison =
        Regex::new(r"[=!]= *(Some\()?REVISION\b|\bREVISION\)? *(=>|[=!]=|\}\) =>)").unwrap();
    let mut places = Vec::new();
    for source in read_sources().iter().filter(|source| !is_migration(source)) {
        // Logs of actions, golden records and live journals have revisions of their own.
        let has_other_files =
            ["replay", "test_runner", "verify"].iter().any(|name| source.path.contains(name));
        if !has_other_files {
            places
                .extend(comparison.find_iter(&source.text).map(|_| source.path.replace('\\', "/")));
        }
    }
    assert_eq!(places, ["src/analysis/study_store/manifest.rs"]);
}

#[test]
fn searches_do_no_io() {
    let mut violations = Vec::new();
    for source in read_sources() {
        if !WITHOUT_IO.contains(&source.module.as_str()) {
            continue;
        }
        for (line, module) in find_paths(&source.text, "std::") {
            if ["env", "fs", "io", "net", "process"].contains(&module) {
                violations.push(format!("{}:{line}: uses std::{module}", source.path));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn protocol_uses_no_clock_randomness_floats_or_hash_order() {
    let mut violations = Vec::new();
    for SourceFile { path: file_path, text, .. } in
        read_sources().iter().filter(|source| source.module == "protocol")
    {
        for (index, line) in text.lines().enumerate() {
            for forbidden in FORBIDDEN_IN_PROTOCOL {
                let starts_word = |at: usize| {
                    let previous_char = line[..at].chars().next_back().unwrap_or(' ');
                    !previous_char.is_alphanumeric() && previous_char != '_'
                };
                let ends_word =
                    |at: usize| leading_identifier(&line[at..]).len() <= forbidden.len();
                if line.match_indices(forbidden).any(|(at, _)| starts_word(at) && ends_word(at)) {
                    violations.push(format!("{file_path}:{}: uses {forbidden}", index + 1));
                }
            }
        }
    }
    assert!(
        violations.is_empty(),
        "a server's logic may use none of {FORBIDDEN_IN_PROTOCOL:?}\n{}",
        violations.join("\n")
    );
}
