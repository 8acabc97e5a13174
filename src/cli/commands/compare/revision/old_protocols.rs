//! Runs the old version of the user's protocols on the present scenario. That takes another process, because a process
//! has only one protocol of each name.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use toml::{Table, Value};

use super::node_command::OldCommand;
use super::old_tree::{Counterpart, OldTree};
use super::{RevisionError, rust_project};
use crate::base::user_files::text;
use crate::node::{external, systems};
use crate::report::origin::file_name;
use crate::scenario::{LoadedScenario, Relocation};

const SETTINGS: &str = "settings";

#[derive(Debug)]
pub(super) struct OldProtocols {
    /// This program, or the old one of a Rust project.
    program: PathBuf,
    /// The counterpart of the current folder.
    folder: PathBuf,
    node_options: Vec<String>,
    /// The protocols that the revision has.
    pub(super) known: Vec<&'static str>,
    /// The protocols that were added later.
    pub(super) added: Vec<&'static str>,
}

impl OldProtocols {
    /// Builds the old version of the `protocols`. `build` is the user's command for a compiled node.
    pub(super) fn prepare(
        tree: &OldTree,
        protocols: &[&'static str],
        build: Option<&str>,
    ) -> Result<Self, RevisionError> {
        let mut old = Self {
            program: env::current_exe()?,
            folder: env::current_dir()?,
            node_options: Vec::new(),
            known: Vec::new(),
            added: Vec::new(),
        };
        match tree.counterpart(&old.folder) {
            Some(Counterpart::Old(folder)) => old.folder = folder,
            Some(Counterpart::Outside) => {}
            // The project may have moved here, so its files decide whether it is new.
            _ => tree.root().clone_into(&mut old.folder),
        }
        tree.link_packages()?;
        old.add_rust_protocols(tree, protocols)?;
        old.add_nodes(tree, protocols, build)?;
        tree.link_untracked()?;
        Ok(old)
    }

    fn add_rust_protocols(
        &mut self,
        tree: &OldTree,
        protocols: &[&'static str],
    ) -> Result<(), RevisionError> {
        let mut names: Vec<_> = systems::added().iter().map(systems::Entry::name).collect();
        names.retain(|name| protocols.contains(name));
        if names.is_empty() {
            return Ok(());
        }
        let Some(program) = rust_project::build(tree)? else {
            self.added.extend(names);
            return Ok(());
        };
        for name in names {
            let is_known = rust_project::has_policy(tree, &program, name)?;
            if is_known { &mut self.known } else { &mut self.added }.push(name);
        }
        self.program = program;
        Ok(())
    }

    fn add_nodes(
        &mut self,
        tree: &OldTree,
        protocols: &[&'static str],
        mut build: Option<&str>,
    ) -> Result<(), RevisionError> {
        let has_build = build.is_some();
        let is_in_new_folder = tree.counterpart(Path::new(".")) == Some(Counterpart::Added);
        for (name, words) in external::commands().filter(|(name, _)| protocols.contains(name)) {
            if OldCommand::new(words, tree, &self.folder).is_new() || has_build && is_in_new_folder
            {
                self.added.push(name);
                continue;
            }
            if let Some(script) = build.take() {
                let folder =
                    if self.folder.starts_with(tree.root()) { &self.folder } else { tree.root() };
                tree.run(shell_command(script).current_dir(folder), "--build")?;
            }
            let command = OldCommand::new(words, tree, &self.folder);
            if !command.runs_old_code() {
                return Err(if has_build {
                    RevisionError::NotBuilt(name)
                } else {
                    RevisionError::UntrackedNode(name)
                });
            }
            let option = format!("{name}={}", command.text());
            self.node_options.extend(["--node".to_owned(), option]);
            self.known.push(name);
        }
        if !self.node_options.is_empty() {
            let timeout = format!("{} ms", external::timeout().as_millis());
            self.node_options.extend(["--node-timeout".to_owned(), timeout]);
        }
        Ok(())
    }

    /// Writes `loaded` with the revision's settings of these protocols, and returns the path of that file.
    pub(super) fn write_scenario(
        &self,
        tree: &OldTree,
        loaded: &LoadedScenario,
        others: &[&str],
    ) -> Result<PathBuf, RevisionError> {
        let source = Path::new(loaded.file().name);
        let mut scenario = parse_table(loaded.text(), source)?;
        let mut settings = take_settings(&mut scenario);
        // A file that is new has the only settings that there are.
        if let Some(Counterpart::Old(path)) = tree.counterpart(source) {
            let text = text::decode_lossy(&fs::read(&path)?).0;
            let mut old_settings = take_settings(&mut parse_table(&text, &path)?);
            for &name in &self.known {
                settings.remove(name);
                settings.extend(old_settings.remove_entry(name));
            }
        }
        settings.retain(|name, _| !others.contains(&name));
        scenario.insert(SETTINGS.to_owned(), settings.into());
        // No run depends on these, and they may name a protocol or a setting that the revision lacks.
        scenario.retain(|key, _| !["policy", "expect", "full"].contains(&key));
        if let Some(Value::Table(study)) = scenario.get_mut("study") {
            study.retain(|key, _| !["policy", "baseline"].contains(&key));
        }
        let folder = tree.scratch_path("scenario");
        fs::create_dir(&folder)?;
        let path = folder.join(file_name(source));
        fs::write(&path, Relocation::between(source, &path).apply(&scenario.to_string()))?;
        Ok(path)
    }

    /// Returns the command of the old version with these `arguments`.
    pub(super) fn command(&self, arguments: &[String]) -> Command {
        let mut command = Command::new(&self.program);
        command.current_dir(&self.folder).args(arguments).args(&self.node_options);
        command
    }
}

fn parse_table(text: &str, path: &Path) -> Result<Table, RevisionError> {
    text.trim_prefix('\u{feff}').parse().map_err(|error: toml::de::Error| RevisionError::Program {
        task: format!("reading {}", path.display()),
        output: error.to_string(),
    })
}

fn take_settings(scenario: &mut Table) -> Table {
    match scenario.remove(SETTINGS) {
        Some(Value::Table(settings)) => settings,
        _ => Table::new(),
    }
}

fn shell_command(script: &str) -> Command {
    let [shell, option] = if cfg!(windows) { ["cmd", "/C"] } else { ["sh", "-c"] };
    let mut command = Command::new(shell);
    command.args([option, script]);
    command
}
