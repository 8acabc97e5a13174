//! `faxsim new --protocol`: creates a starter crate for a custom protocol.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;

use super::super::exit::{Exit, Failure};
use super::super::folder::absolute_path;
use crate::report::format;
use crate::scenario::template;
use crate::systems;

/// The example program that the new crate starts from.
const EXAMPLE: &str = include_str!("../../../examples/own-protocol.rs");
/// The name of the policy in [`EXAMPLE`].
const EXAMPLE_POLICY: &str = "ring";

/// Default sources for the faxsim dependency, in order of preference. The first is the repository,
/// named by `FAXSIM_REPOSITORY` at build time or else by the package manifest. The second is the
/// folder that this program was built from.
const SOURCES: [&str; 2] = [
    match option_env!("FAXSIM_REPOSITORY") {
        Some(repository) => repository,
        None => env!("CARGO_PKG_REPOSITORY"),
    },
    env!("CARGO_MANIFEST_DIR"),
];

#[derive(Debug, Args)]
pub(super) struct ProtocolArguments {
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

impl ProtocolArguments {
    /// Creates the crate if `--protocol` was given, and returns the next steps to print.
    pub(super) fn create_crate(&self, folder: Option<&Path>) -> Result<Option<String>, Failure> {
        let (Some(name), Some(folder)) = (&self.name, folder) else { return Ok(None) };
        check_name(name)?;
        let manifest = format!(
            "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\n[dependencies]\n\
             faxsim = {}\nserde = {{ version = \"1\", features = [\"derive\"] }}\n\n\
             # Keep this crate out of any enclosing workspace.\n[workspace]\n",
            self.dependency()?
        );
        fs::create_dir(folder).map_err(|error| match error.kind() {
            std::io::ErrorKind::AlreadyExists => {
                let folder = folder.display();
                usage_error(format!("{folder} already exists; choose another folder"))
            }
            _ => Failure::writing(folder, error),
        })?;
        let write = |file: &str, text: &str| {
            let path = folder.join(file);
            fs::write(&path, text).map_err(|error| Failure::writing(&path, error))
        };
        let src_dir = folder.join("src");
        let written = fs::create_dir(&src_dir)
            .map_err(|error| Failure::writing(&src_dir, error))
            .and_then(|()| write("Cargo.toml", &manifest))
            .and_then(|()| write("src/main.rs", &main_source(name)))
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

    /// Returns the value of the `faxsim` dependency in `Cargo.toml`.
    fn dependency(&self) -> Result<String, Failure> {
        let given = self.source.as_deref();
        let is_available = |source: &&str| is_url(source) || Path::new(source).is_dir();
        let Some(source) = given.or_else(|| SOURCES.into_iter().find(is_available)) else {
            return Err(usage_error(
                "cannot find the faxsim source; give its folder or Git URL with --source"
                    .to_owned(),
            ));
        };
        if is_url(source) {
            return Ok(format!("{{ git = {} }}", toml::Value::from(source)));
        }
        let path: PathBuf = absolute_path(Path::new(source))
            .ok()
            .filter(|path| path.join("src/systems/registry.rs").is_file())
            .ok_or_else(|| {
                usage_error(format!(
                    "--source {source}: this folder does not contain the faxsim source"
                ))
            })?;
        Ok(format!("{{ path = {} }}", toml::Value::from(path.to_string_lossy().as_ref())))
    }
}

fn is_url(source: &str) -> bool {
    source.contains("://") || source.starts_with("git@")
}

fn usage_error(message: String) -> Failure {
    Failure::new(Exit::Usage, message)
}

/// Checks that `name` is valid both as a package name and as a policy name.
fn check_name(name: &str) -> Result<(), Failure> {
    let is_valid = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    // The crate cannot share its name with one of its dependencies or with Rust's `test` crate.
    if !is_valid || ["faxsim", "serde", "test"].contains(&name) {
        return Err(usage_error(format!(
            "`{name}` is not a valid protocol name; use lower-case letters, digits and hyphens, such as my-ring"
        )));
    }
    if systems::BUILT_IN_POLICIES.iter().any(|policy| policy.name == name) {
        return Err(usage_error(format!(
            "`{name}` is the name of a built-in policy; choose another name"
        )));
    }
    Ok(())
}

/// Returns the example program with its policy renamed to `name`.
fn main_source(name: &str) -> String {
    [
        ("cargo run --example own-protocol --", "cargo run --"),
        ("scenarios/office-1993.toml", "office.toml"),
        (&format!("\"{EXAMPLE_POLICY}\""), &format!("\"{name}\"")),
        (&format!("--policy {EXAMPLE_POLICY}"), &format!("--policy {name}")),
        (&format!("settings.{EXAMPLE_POLICY}"), &format!("settings.{name}")),
    ]
    .iter()
    .fold(EXAMPLE.to_owned(), |text, (from, to)| text.replace(from, to))
}
