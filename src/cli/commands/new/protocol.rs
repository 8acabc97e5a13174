//! `faxsim new --protocol`: creates a starter project for a custom protocol.

use std::fs;
use std::io;
use std::path::{self, Path, PathBuf};

use clap::{Args, ValueEnum};

use crate::base::user_files::staging;
use crate::cli::exit::{Failure, usage};
use crate::cli::options::policy_names::check_new_name;
use crate::report::format;

/// The example programs that a new project starts from.
const RUST_EXAMPLE: &str = include_str!("../../../../examples/own-protocol.rs");
const PYTHON_EXAMPLE: &str = include_str!("../../../../examples/node.py");
const JAVASCRIPT_EXAMPLE: &str = include_str!("../../../../examples/node.mjs");
/// The name of the policy in [`RUST_EXAMPLE`].
const EXAMPLE_POLICY: &str = "ring";
const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

/// The options with which two versions of a protocol are compared: in the default metrics, and in messages.
const GATE_OPTIONS: &str = "--fail-if-worse --metric +load_balance,+messages.lan";

/// Default sources of faxsim, in order of preference. The first is the repository, named by
/// `FAXSIM_REPOSITORY` at build time or else by the package manifest. The second is the folder that
/// this program was built from.
const SOURCES: [&str; 2] = [
    match option_env!("FAXSIM_REPOSITORY") {
        Some(repository) => repository,
        None => env!("CARGO_PKG_REPOSITORY"),
    },
    env!("CARGO_MANIFEST_DIR"),
];
/// Stands in a workflow if the repository is unknown.
const REPOSITORY_PLACEHOLDER: &str = "https://github.com/OWNER/faxsim";

#[derive(Debug, Args)]
pub(super) struct ProtocolArguments {
    /// Create a project for a custom protocol in the new folder FILE; scenarios select it as the policy NAME
    #[arg(
        id = "protocol",
        long = "protocol",
        value_name = "NAME",
        requires = "file",
        conflicts_with_all = ["servers", "lines", "faxes", "pages", "logs"]
    )]
    name: Option<String>,
    /// Language of the protocol: a Rust crate, or a script that needs no compiler
    #[arg(long, value_enum, default_value = "rust", requires = "protocol")]
    language: Language,
    /// Where the project gets faxsim: a Git URL or, for Rust, a folder [default: the source of this build]
    #[arg(long, value_name = "PATH|URL", requires = "protocol")]
    source: Option<String>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Language {
    Rust,
    Python,
    #[value(name = "javascript")]
    JavaScript,
}

/// The language-specific parts of a new project.
struct Project {
    /// The path and text of the protocol's source, and of any other files.
    files: Vec<(&'static str, String)>,
    /// The words before a subcommand, and those after it.
    program: &'static str,
    node_option: String,
    /// The steps of the workflow that install or build faxsim.
    setup_steps: String,
    ignored_folder: &'static str,
    /// The diff that fixes the deliberate bug.
    fix: &'static str,
    /// The `env` table of the workflow's job. May be empty.
    variables: String,
    /// The end of the README. May be empty.
    further_help: &'static str,
    /// The instruction for completing the workflow, if the repository is unknown.
    unfinished: Option<&'static str>,
}

impl ProtocolArguments {
    /// Creates the project if `--protocol` was given, and returns the next steps to print.
    pub(super) fn create_project(&self, folder: Option<&Path>) -> Result<Option<String>, Failure> {
        let (Some(name), Some(folder)) = (&self.name, folder) else { return Ok(None) };
        check_new_name(name)?;
        let project = match self.language {
            Language::Rust => self.rust_project(name)?,
            Language::Python => self.python_project(name)?,
            Language::JavaScript => self.javascript_project(name)?,
        };
        write_folder(folder, &project.all_files(name))?;
        let folder = format::path_argument(folder);
        let Project { program, node_option, unfinished, .. } = &project;
        Ok(Some(format!(
            "Created {folder} with the policy `{name}`; its README has the commands. To try it:\n\n  \
             cd {folder}\n  {program} test{node_option} office.toml\n{}",
            unfinished.unwrap_or_default()
        )))
    }

    fn rust_project(&self, name: &str) -> Result<Project, Failure> {
        // The crate cannot share its name with one of its dependencies or with Rust's `test` crate.
        if ["faxsim", "serde", "test"].contains(&name) {
            return Err(usage(format_args!(
                "a crate cannot be named `{name}`; choose another name"
            )));
        }
        let dependency = self.dependency()?;
        let manifest = format!(
            "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\n[dependencies]\n\
             faxsim = {dependency}\nserde = {{ version = \"1\", features = [\"derive\"] }}\n\n\
             # Keep this crate out of any enclosing workspace.\n[workspace]\n"
        );
        Ok(Project {
            files: vec![("src/main.rs", main_source(name)), ("Cargo.toml", manifest)],
            program: "cargo run --release --",
            node_option: String::new(),
            setup_steps: include_str!("templates/setup-rust.yml").to_owned(),
            ignored_folder: "/target",
            fix: include_str!("templates/fix-rust.diff"),
            variables: String::new(),
            further_help: "",
            unfinished: dependency.starts_with("{ path").then_some(
                "\nBefore you push it, replace `path` in Cargo.toml with `git = \"URL\"`.\n",
            ),
        })
    }

    fn python_project(&self, name: &str) -> Result<Project, Failure> {
        let repository = match self.source.as_deref() {
            Some(source) if is_url(source) => source,
            Some(source) => {
                return Err(usage(format_args!("--source {source}: the workflow needs a Git URL")));
            }
            None => SOURCES.into_iter().find(|it| is_url(it)).unwrap_or(REPOSITORY_PLACEHOLDER),
        };
        let variables = format!(
            "    env:\n      # Check faxsim's address. Its version is the tag of a release, or a commit.\n      \
             FAXSIM_REPOSITORY: {}\n      FAXSIM_VERSION: \"{}\"\n",
            serde_json::Value::from(repository),
            built_version()
        );
        Ok(Project {
            files: vec![("node.py", PYTHON_EXAMPLE.to_owned())],
            program: "faxsim",
            node_option: format!(" --node \"{name}={PYTHON} node.py\""),
            setup_steps: include_str!("templates/setup-faxsim.yml").to_owned(),
            ignored_folder: "__pycache__/",
            fix: include_str!("templates/fix-python.diff"),
            variables,
            further_help: "",
            unfinished: (repository == REPOSITORY_PLACEHOLDER).then_some(
                "\nBefore you push it, put faxsim's Git URL into .github/workflows/protocol.yml.\n",
            ),
        })
    }

    fn javascript_project(&self, name: &str) -> Result<Project, Failure> {
        let python = self.python_project(name)?;
        Ok(Project {
            files: vec![
                ("node.mjs", JAVASCRIPT_EXAMPLE.to_owned()),
                ("package.json", include_str!("templates/package.json").to_owned()),
            ],
            node_option: format!(" --node \"{name}=node node.mjs\""),
            setup_steps: [include_str!("templates/setup-node.yml"), &python.setup_steps].concat(),
            ignored_folder: "/node_modules",
            fix: include_str!("templates/fix-javascript.diff"),
            further_help: "\n## Types\n\nThe node runs without any package. To check its types:\n\n    \
                           npm install\n    npm run types\n",
            ..python
        })
    }

    /// Returns the value of the `faxsim` dependency in `Cargo.toml`.
    fn dependency(&self) -> Result<String, Failure> {
        let given = self.source.as_deref();
        let is_available = |source: &&str| is_url(source) || Path::new(source).is_dir();
        let Some(source) = given.or_else(|| SOURCES.into_iter().find(is_available)) else {
            return Err(usage(
                "cannot find the faxsim source; give its folder or Git URL with --source",
            ));
        };
        if is_url(source) {
            let rev = built_commit().map_or_default(|commit| format!(", rev = \"{commit}\""));
            return Ok(format!("{{ git = {}{rev} }}", toml::Value::from(source)));
        }
        let path: PathBuf = absolute_path(Path::new(source))
            .ok()
            .filter(|path| path.join("src/node/systems/registry.rs").is_file())
            .ok_or_else(|| {
                usage(format_args!(
                    "--source {source}: this folder does not contain the faxsim source"
                ))
            })?;
        Ok(format!("{{ path = {} }}", toml::Value::from(path.to_string_lossy().as_ref())))
    }
}

impl Project {
    fn all_files(&self, name: &str) -> Vec<(&'static str, String)> {
        let templates = [
            ("office.toml", include_str!("templates/office.toml")),
            ("README.md", include_str!("templates/README.md")),
            (".github/workflows/protocol.yml", include_str!("templates/workflow.yml")),
        ];
        let values = [
            ("{variables}", self.variables.as_str()),
            ("{further_help}", self.further_help),
            ("{gate}", GATE_OPTIONS),
            ("{name}", name),
            ("{faxsim}", self.program),
            ("{node}", &self.node_option),
            ("{source_file}", self.files[0].0),
            ("{fix}", self.fix),
            ("{setup}", &self.setup_steps),
        ];
        let mut files = self.files.clone();
        files.extend(templates.map(|(path, template)| (path, replace_all(template, &values))));
        files.push((".gitignore", format!("{}\n/found\n/.faxsim-failed\n", self.ignored_folder)));
        files
    }
}

/// Creates `folder` with `files`, or else leaves nothing behind.
fn write_folder(folder: &Path, files: &[(&str, String)]) -> Result<(), Failure> {
    fs::create_dir(folder).map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => {
            usage(format_args!("{} already exists; choose another folder", folder.display()))
        }
        _ => Failure::writing(folder, error),
    })?;
    for (file, text) in files {
        let path = folder.join(file);
        let written = fs::create_dir_all(path.parent().unwrap_or(folder))
            .and_then(|()| staging::write(&path, text));
        if let Err(error) = written {
            let _ = fs::remove_dir_all(folder);
            return Err(Failure::writing(&path, error));
        }
    }
    Ok(())
}

/// Returns the commit that `faxsim --version` names, if it names one.
fn built_commit() -> Option<&'static str> {
    option_env!("FAXSIM_BUILT_FROM")?.split(' ').next()
}

/// Returns the tag of a released program, whose build names its repository, and otherwise any known commit.
fn built_version() -> String {
    match built_commit() {
        Some(commit) if option_env!("FAXSIM_REPOSITORY").is_none() => commit.to_owned(),
        _ => format!("v{}", env!("CARGO_PKG_VERSION")),
    }
}

fn is_url(source: &str) -> bool {
    source.contains("://") || source.starts_with("git@")
}

fn replace_all(text: &str, replacements: &[(&str, &str)]) -> String {
    replacements.iter().fold(text.to_owned(), |text, (from, to)| text.replace(from, to))
}

/// Returns the example program with its policy renamed to `name`.
fn main_source(name: &str) -> String {
    let replacements = [
        ("cargo run --example own-protocol --", "cargo run --"),
        ("scenarios/office-1993.toml", "office.toml"),
        (&format!("\"{EXAMPLE_POLICY}\""), &format!("\"{name}\"")),
        (&format!("--policy {EXAMPLE_POLICY}"), &format!("--policy {name}")),
        (&format!("settings.{EXAMPLE_POLICY}"), &format!("settings.{name}")),
    ];
    replace_all(RUST_EXAMPLE, &replacements)
}

/// Returns the absolute form of `path`, canonicalized where possible. On Windows it is never
/// canonicalized, because canonical paths there start with `\\?\`, which is unsuitable for display.
fn absolute_path(path: &Path) -> io::Result<PathBuf> {
    let canonical = if cfg!(windows) { path::absolute(path) } else { fs::canonicalize(path) };
    canonical.or_else(|_| path::absolute(path))
}
