//! Builds the old version of the Rust program that adds the user's protocols to faxsim.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use serde::Deserialize;

use super::RevisionError;
use super::old_tree::{Counterpart, OldTree};
use crate::record::revision::REVISION;

const MANIFEST: &str = "Cargo.toml";
const LOCK_FILE: &str = "Cargo.lock";

/// The old version has the profile of this one, so that both use the same compiled dependencies.
const PROFILE: &str = if cfg!(debug_assertions) { "dev" } else { "release" };

/// A setting that no project has for its own packages. Cargo tells those of two checkouts apart only by their
/// settings, and would otherwise take the old version's compiled code for that of the work tree.
const DISTINCT_SETTING: &str = "codegen-units=17";

/// The fields of `cargo metadata` that are needed.
#[derive(Deserialize)]
struct Workspace {
    #[serde(rename = "workspace_root")]
    root: PathBuf,
    build_directory: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
}

/// A message of `cargo build`.
#[derive(Deserialize)]
struct BuildMessage {
    executable: Option<PathBuf>,
}

/// Returns the old program, or `None` if the project is new.
pub(super) fn build(tree: &OldTree) -> Result<Option<PathBuf>, RevisionError> {
    let (folder, old_folder) = match find_project(tree)? {
        (folder, Counterpart::Old(manifest)) => (folder, manifest.with_file_name("")),
        _ => return Ok(None),
    };
    let present = workspace(tree, &folder)?;
    let old = workspace(tree, &old_folder)?;
    if !old.root.join(LOCK_FILE).exists() && present.root.join(LOCK_FILE).exists() {
        fs::copy(present.root.join(LOCK_FILE), old.root.join(LOCK_FILE))?;
    }
    let own_program = env::current_exe()?;
    let is_example = own_program.parent().is_some_and(|parent| parent.ends_with("examples"));
    let mut command = cargo(&old_folder);
    command.args(["build", "--workspace", "--profile", PROFILE]);
    command.args(["--message-format", "json-render-diagnostics"]);
    command.arg(if is_example { "--example" } else { "--bin" });
    command.arg(own_program.file_stem().unwrap_or_default());
    for Package { name } in &old.packages {
        command.args(["--config", &format!("profile.{PROFILE}.package.{name}.{DISTINCT_SETTING}")]);
    }
    command.arg("--target-dir").arg(tree.scratch_path("target"));
    command.env("CARGO_BUILD_BUILD_DIR", present.build_directory);
    let mut program = None;
    for line in tree.run(&mut command, "building it")?.lines() {
        let message = serde_json::from_str::<BuildMessage>(line).ok();
        program = message.and_then(|message| message.executable).or(program);
    }
    let program = program.ok_or(RevisionError::NoProject)?;
    check_model(tree, &program)?;
    Ok(Some(program))
}

/// Returns whether `program` has a policy of this `name`.
pub(super) fn has_policy(
    tree: &OldTree,
    program: &Path,
    name: &str,
) -> Result<bool, RevisionError> {
    let text = tree.run(Command::new(program).arg("schema"), "running it")?;
    let schema: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
    // If the schema has no such list, the runs will tell.
    let policies = schema["properties"]["policy"]["anyOf"][0]["enum"].as_array();
    Ok(policies.is_none_or(|policies| policies.iter().any(|policy| policy == name)))
}

/// Returns the folder that `cargo run` has named or else the nearest with a tracked manifest, and the counterpart of
/// that manifest.
fn find_project(tree: &OldTree) -> Result<(PathBuf, Counterpart), RevisionError> {
    let named = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let current = env::current_dir()?;
    for folder in named.as_deref().into_iter().chain(current.ancestors()) {
        if let Some(counterpart @ (Counterpart::Old(_) | Counterpart::Added)) =
            tree.counterpart(&folder.join(MANIFEST))
        {
            return Ok((folder.to_owned(), counterpart));
        }
    }
    Err(RevisionError::NoProject)
}

fn workspace(tree: &OldTree, folder: &Path) -> Result<Workspace, RevisionError> {
    const TASK: &str = "reading its manifest";
    let text =
        tree.run(cargo(folder).args(["metadata", "--no-deps", "--format-version=1"]), TASK)?;
    serde_json::from_str(&text).map_err(|error| RevisionError::Program {
        task: TASK.to_owned(),
        output: error.to_string(),
    })
}

fn cargo(folder: &Path) -> Command {
    let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(folder);
    command
}

fn check_model(tree: &OldTree, program: &Path) -> Result<(), RevisionError> {
    let version = tree.run(Command::new(program).arg("--version"), "running it")?;
    if version.contains(&format!("revision {REVISION} ")) {
        return Ok(());
    }
    Err(RevisionError::OtherModel(version.trim().to_owned()))
}
