//! `compare --against REVISION`, whose baseline is the version of a protocol or a scenario in Git. The old protocol
//! saves its runs in a temporary folder, which then serves as that of `--against DIR`.

mod git;
mod node_command;
mod old_protocols;
mod old_tree;
mod rust_project;

use std::io;
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use self::git::{GitError, Repository};
use self::old_protocols::OldProtocols;
use self::old_tree::{Counterpart, OldTree};
use super::Compare;
use crate::analysis::study_store::outputs::Outputs;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::options::arguments::load_for_study;
use crate::cli::output::{github, scenario_notes};
use crate::cli::runner;
use crate::node::{external, systems};
use crate::record::revision::REVISION;
use crate::report::origin::{file_name, option_args};

#[derive(Debug, thiserror::Error)]
enum RevisionError {
    #[error(transparent)]
    Git(#[from] GitError),
    #[error("the old version cannot be copied to a temporary folder: {0}")]
    Files(#[from] io::Error),
    #[error("the old version cannot be compared, because {task} fails:\n  {output}")]
    Program { task: String, output: String },
    #[error(
        "the command of the node `{0}` runs no file that Git tracks, so it would be compared with itself; add its \
         source with `git add`, or build a compiled node with --build COMMAND"
    )]
    UntrackedNode(&'static str),
    #[error(
        "the command of the node `{0}` runs no file that Git tracks or that --build has made in the old tree, so it \
         would be compared with itself"
    )]
    NotBuilt(&'static str),
    #[error("Git tracks no Cargo.toml of this program; run it in its project's folder")]
    NoProject,
    #[error(
        "the old version is {0}, and this one has revision {REVISION}; the model alone could cause a difference, so \
         upgrade faxsim in a change of its own"
    )]
    OtherModel(String),
    #[error("Git does not track {0}; add it with `git add`")]
    UntrackedScenario(String),
    #[error("interrupted")]
    Interrupted,
}

/// The subject of a comparison with a revision.
pub(super) enum Subject<'r> {
    /// The scenario file, whose old version has this path.
    File(&'r Revision, PathBuf),
    Protocols(&'r ProtocolBaseline<'r>),
}

pub(super) struct Revision {
    /// As the user has given it.
    pub(super) name: String,
    tree: OldTree,
}

/// The old version of the user's protocols, ready to run.
pub(super) struct ProtocolBaseline<'r> {
    pub(super) revision: &'r Revision,
    old: OldProtocols,
    scenario: PathBuf,
    /// The policies of the comparison.
    pub(super) policies: Vec<String>,
}

impl Revision {
    fn open(name: &str, scenario: &Path) -> Result<Self, Failure> {
        let missing = |reason: &dyn std::fmt::Display| {
            usage(format_args!("--against {name}: no such folder, and {reason}"))
        };
        let scenario_folder = Path::new(".").join(scenario.with_file_name(""));
        let repository = Repository::containing(Path::new("."))
            .or_else(|error| Repository::containing(&scenario_folder).map_err(|_| error))
            .map_err(|error| {
                missing(&format_args!(
                    "{error}; save a baseline with `faxsim compare FILE --out DIR`"
                ))
            })?;
        let Some(commit) = repository.commit(name) else {
            let advice = repository.advice_for_missing(name);
            let advice = advice.unwrap_or_else(|| "`git branch --all` lists the branches".into());
            return Err(missing(&format_args!("no such Git revision; {advice}")));
        };
        runner::listen_for_interrupts()?;
        match OldTree::new(&repository, &commit) {
            Ok(tree) => Ok(Self { name: name.to_owned(), tree }),
            Err(error) => Err(failure(name, &error)),
        }
    }

    /// Returns the name of the old version of `file` in results, which is also that of its copy in a folder.
    pub(super) fn name_of_old(&self, file: &Path) -> String {
        let words = self.name.split(|character: char| !character.is_alphanumeric());
        let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
        format!("{}-{}", words.join("-"), file_name(file).trim_prefix("./"))
    }

    /// Says that `subject` is new. That is no failure, or the change that adds it could never pass.
    fn report_new(&self, subject: &str) {
        let warning = [format!("{subject} is new since {}, so it has no baseline", self.name)];
        scenario_notes::print_labelled("warning: ", &warning);
        github::annotate_warnings(&warning);
    }

    /// Names the files of the old tree as Git does.
    fn without_temporary_paths(&self, failure: Failure) -> Failure {
        let prefix_of = |folder: &Path| format!("{}{MAIN_SEPARATOR}", folder.display());
        failure
            .with_option_name(&prefix_of(self.tree.root()), &format!("{}:", self.name))
            .with_option_name(&prefix_of(&self.tree.scratch_path("scenario")), "")
            .with_option_name(&self.tree.scratch_path("runs").to_string_lossy(), &self.name)
    }
}

fn failure(revision: &str, error: &RevisionError) -> Failure {
    let exit = match error {
        RevisionError::Interrupted => return Failure::interrupted(),
        RevisionError::OtherModel(_) => Exit::Vacuous,
        RevisionError::Files(_) => Exit::Unwritable,
        _ => Exit::Usage,
    };
    Failure::unshortened(exit, format_args!("--against {revision}: {error}"))
}

impl ProtocolBaseline<'_> {
    /// Returns the folder of the old version's runs.
    pub(super) fn folder(&self) -> PathBuf {
        self.revision.tree.scratch_path("runs")
    }

    /// Lets the old version save in `folder` as many runs as `compare` may make with the overrides `set`.
    pub(super) fn save_runs(
        &self,
        compare: &Compare,
        set: &[String],
        folder: &Path,
    ) -> Result<(), Failure> {
        let mut request = compare.request(None);
        request.against = None;
        request.policies.clone_from(&self.policies);
        let mut storage = compare.study.storage(None, Outputs::Tables, None);
        storage.folder = None;
        let overrides = request.overrides_with_warm_up(set);
        let analysis = compare.study.analysis(&compare.files, &overrides, storage)?;
        request.replications = Some(analysis.most_replications(&request)?);

        let mut arguments = vec!["compare".to_owned(), self.scenario.display().to_string()];
        arguments.extend(option_args("--set", set));
        arguments.extend(request.options());
        arguments.extend(option_args("--jobs", compare.study.jobs));
        arguments.extend(option_args("--out", [folder.display()]));
        let Revision { name, tree } = self.revision;
        let result = tree.run(&mut self.old.command(&arguments), "running it");
        result.map(drop).map_err(|error| failure(name, &error))
    }
}

impl Compare {
    pub(super) fn run_against_revision(&self, name: &Path) -> Result<(), Failure> {
        let [file] = &self.files[..] else {
            return Err(usage("--against takes one scenario file, and gives it its baseline"));
        };
        let revision = Revision::open(&name.to_string_lossy(), file)?;
        let mut protocols = own_protocols();
        protocols
            .retain(|name| self.policies.is_empty() || self.policies.iter().any(|it| it == name));
        let result = if protocols.is_empty() {
            self.compare_file(&revision, file)
        } else {
            self.compare_protocols(&revision, &protocols)
        };
        result.map_err(|failure| revision.without_temporary_paths(failure))
    }

    fn compare_file(&self, revision: &Revision, file: &Path) -> Result<(), Failure> {
        match revision.tree.counterpart(file) {
            Some(Counterpart::Old(old)) => self.run_study(Some(&Subject::File(revision, old))),
            counterpart => {
                load_for_study(file, &self.set)?;
                if counterpart != Some(Counterpart::Added) {
                    let error = RevisionError::UntrackedScenario(file.display().to_string());
                    return Err(failure(&revision.name, &error));
                }
                revision.report_new(&file.display().to_string());
                Ok(())
            }
        }
    }

    fn compare_protocols(
        &self,
        revision: &Revision,
        protocols: &[&'static str],
    ) -> Result<(), Failure> {
        let Revision { name, tree } = revision;
        let loaded = load_for_study(&self.files[0], &self.set)?;
        let note = format!("making the baseline's runs with the code of {name}");
        scenario_notes::print_new(&[note]);
        let old = OldProtocols::prepare(tree, protocols, self.build.as_deref())
            .map_err(|error| failure(name, &error))?;
        for &protocol in &old.added {
            revision.report_new(&format!("the protocol `{protocol}`"));
            external::mark_as_used(protocol);
        }
        if old.known.is_empty() {
            return Ok(());
        }
        let mut policies = self.policies.clone();
        if policies.is_empty() {
            policies.extend(protocols.iter().map(|&protocol| protocol.to_owned()));
        }
        policies.retain(|policy| !old.added.contains(&policy.as_str()));
        let mut others = own_protocols();
        others.retain(|protocol| !old.known.contains(protocol));
        let scenario =
            old.write_scenario(tree, &loaded, &others).map_err(|error| failure(name, &error))?;
        let baseline = ProtocolBaseline { revision, old, scenario, policies };
        baseline.save_runs(self, &self.set, &baseline.folder())?;
        self.run_study(Some(&Subject::Protocols(&baseline)))
    }
}

/// Returns the protocols of the user's Rust program, and the nodes.
fn own_protocols() -> Vec<&'static str> {
    let in_rust = systems::added().iter().map(systems::Entry::name);
    in_rust.chain(external::commands().map(|(name, _)| name)).collect()
}
