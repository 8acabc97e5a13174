//! `faxsim new --protocol`: a protocol of one's own as a crate that builds, to start from.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;

use super::super::exit::{Exit, Failure};
use super::super::folder::whole;
use crate::report::format;
use crate::scenario::template;
use crate::systems;

/// What it begins as, and what that is called.
const EXAMPLE: &str = include_str!("../../../examples/own-protocol.rs");
const NAME: &str = "ring";

/// Where this program comes from, as far as its builder or its package says so, and the folder that it was built from.
const SOURCES: [&str; 2] = [
    match option_env!("FAXSIM_REPOSITORY") {
        Some(repository) => repository,
        None => env!("CARGO_PKG_REPOSITORY"),
    },
    env!("CARGO_MANIFEST_DIR"),
];

#[derive(Debug, Args)]
pub(super) struct Protocol {
    /// Create a Rust crate for a custom protocol in the new folder FILE; scenarios select it as the policy NAME
    #[arg(
        id = "protocol",
        long = "protocol",
        value_name = "NAME",
        requires = "file",
        conflicts_with_all = ["servers", "lines", "faxes", "pages", "logs"]
    )]
    name: Option<String>,
    /// Source of the crate's faxsim dependency: a folder or a Git URL [default: the source of this build]
    #[arg(long, value_name = "PATH|URL", requires = "protocol")]
    source: Option<String>,
}

impl Protocol {
    /// Writes the crate, if one is wanted; then says how to go on.
    pub(super) fn write(&self, folder: Option<&Path>) -> Result<Option<String>, Failure> {
        let (Some(name), Some(folder)) = (&self.name, folder) else { return Ok(None) };
        check_name(name)?;
        let cargo = format!(
            "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\n[dependencies]\n\
             faxsim = {}\nserde = {{ version = \"1\", features = [\"derive\"] }}\n\n\
             # Keep this crate out of any enclosing workspace.\n[workspace]\n",
            self.dependency()?
        );
        fs::create_dir(folder).map_err(|error| match error.kind() {
            std::io::ErrorKind::AlreadyExists => {
                let folder = folder.display();
                usage(format!("{folder} already exists; choose another folder"))
            }
            _ => Failure::writing(folder, error),
        })?;
        let write = |file: &str, text: &str| {
            let path = folder.join(file);
            fs::write(&path, text).map_err(|error| Failure::writing(&path, error))
        };
        let source = folder.join("src");
        let written = fs::create_dir(&source)
            .map_err(|error| Failure::writing(&source, error))
            .and_then(|()| write("Cargo.toml", &cargo))
            .and_then(|()| write("src/main.rs", &program(name)))
            .and_then(|()| write("office.toml", template()));
        if written.is_err() {
            let _ = fs::remove_dir_all(folder);
        }
        written?;
        let folder = format::path_argument(folder);
        Ok(Some(format!(
            "Created the crate {folder} with the policy `{name}`. To try it:\n\n  cd {folder}\n  \
             cargo run -- compare office.toml --policy {name},hardened\n  \
             cargo run -- check --policy {name}\n"
        )))
    }

    /// What stands behind `faxsim =`.
    fn dependency(&self) -> Result<String, Failure> {
        let given = self.source.as_deref();
        let is_there = |source: &&str| is_url(source) || Path::new(source).is_dir();
        let Some(source) = given.or_else(|| SOURCES.into_iter().find(is_there)) else {
            return Err(usage(
                "cannot find the faxsim source; give its folder or Git URL with --source"
                    .to_owned(),
            ));
        };
        if is_url(source) {
            return Ok(format!("{{ git = {} }}", toml::Value::from(source)));
        }
        let path: PathBuf = whole(Path::new(source))
            .ok()
            .filter(|path| path.join("src/systems/registry.rs").is_file())
            .ok_or_else(|| {
                usage(format!("--source {source}: this folder does not contain the faxsim source"))
            })?;
        Ok(format!("{{ path = {} }}", toml::Value::from(path.to_string_lossy().as_ref())))
    }
}

fn is_url(source: &str) -> bool {
    source.contains("://") || source.starts_with("git@")
}

fn usage(message: String) -> Failure {
    Failure::new(Exit::Usage, message)
}

/// The name is one of a package and of rules as well.
fn check_name(name: &str) -> Result<(), Failure> {
    let is_fine = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    if !is_fine || ["faxsim", "serde", "test"].contains(&name) {
        return Err(usage(format!(
            "`{name}` is not a valid protocol name; use lower-case letters, digits and hyphens, such as my-ring"
        )));
    }
    if systems::BUILT_IN_POLICIES.iter().any(|system| system.name == name) {
        return Err(usage(format!(
            "`{name}` is the name of a built-in policy; choose another name"
        )));
    }
    Ok(())
}

/// The example under another name.
fn program(name: &str) -> String {
    [
        ("cargo run --example own-protocol --", "cargo run --"),
        ("scenarios/office-1993.toml", "office.toml"),
        (&format!("\"{NAME}\""), &format!("\"{name}\"")),
        (&format!("--policy {NAME}"), &format!("--policy {name}")),
        (&format!("settings.{NAME}"), &format!("settings.{name}")),
    ]
    .iter()
    .fold(EXAMPLE.to_owned(), |text, (from, to)| text.replace(from, to))
}
