//! Records the commit that the program is built from, if it is known. The script reruns only when
//! one of the program's source files changes, so a commit alone does not trigger a rebuild.
//!
//! With the feature `what-if`, the program embeds a second copy of the simulator as a WebAssembly
//! module for the page what-if.html. The module is built here, in a separate target folder that all
//! profiles and platforms share.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// The inputs of the build, other than the modules in `src`.
const BUILD_INPUTS: [&str; 6] = [
    "Cargo.toml",
    "Cargo.lock",
    "examples/own-protocol.rs",
    "examples/node.py",
    "examples/node.mjs",
    "scenarios",
];

/// Length of an abbreviated commit hash, in hexadecimal digits.
const HASH_DIGITS: usize = 10;

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed=FAXSIM_COMMIT");
    for file in BUILD_INPUTS.map(PathBuf::from).into_iter().chain(source_files(Path::new("src"))?) {
        println!("cargo::rerun-if-changed={}", file.display());
    }
    #[cfg(feature = "what-if")]
    compress_module(&build_module())?;
    let from_env = env::var("FAXSIM_COMMIT").ok().filter(|commit| !commit.is_empty());
    let from_env = from_env.map(|commit| format_commit(&commit, false));
    if let Some(commit) = from_env.or_else(package_commit).or_else(checkout_commit) {
        // The name differs from `FAXSIM_COMMIT` on purpose: Cargo also sets this variable for
        // tests, so a nested Cargo started by a test would see a changed input and rebuild the
        // crate.
        println!("cargo::rustc-env=FAXSIM_BUILT_FROM={commit}");
    }
    Ok(())
}

/// Compresses the WebAssembly module into `OUT_DIR`, as gzip. Zopfli saves 4 % over zlib's best.
#[cfg(feature = "what-if")]
fn compress_module(module: &Path) -> io::Result<()> {
    let path =
        PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets `OUT_DIR`")).join("module.gz");
    // Further iterations save only 0.2 %.
    let options =
        zopfli::Options { iteration_count: std::num::NonZeroU64::MIN, ..Default::default() };
    let mut compressed = Vec::new();
    zopfli::compress(options, zopfli::Format::Gzip, &fs::read(module)?[..], &mut compressed)?;
    fs::write(path, compressed)
}

/// Builds the WebAssembly module and returns its path.
#[cfg(feature = "what-if")]
fn build_module() -> PathBuf {
    const TARGET: &str = "wasm32-unknown-unknown";
    println!("cargo::rerun-if-changed=webassembly");
    let source =
        env::current_dir().expect("the working directory is accessible").join("webassembly");
    assert!(source.is_dir(), "the feature `what-if` needs a copy of the repository; build there");
    let target_dir = source.with_file_name("target").join("webassembly");
    let mut cargo = Command::new(env::var_os("CARGO").expect("Cargo sets `CARGO`"));
    cargo.current_dir(&source).args(["build", "--locked", "--profile", "webassembly"]);
    cargo.args(["--target", TARGET, "--target-dir"]).arg(&target_dir);
    // The outer build's Cargo and rustc settings must not leak into the module's build.
    let prefixes = ["CARGO_BUILD_", "CARGO_CFG_", "CARGO_FEATURE_", "CARGO_PROFILE_", "RUSTC_W"];
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.ends_with("RUSTFLAGS") || prefixes.iter().any(|prefix| text.starts_with(prefix)) {
            cargo.env_remove(&name);
        }
    }
    // Keep the path remapping, or the module would contain paths of the build machine.
    let flags = env::var("CARGO_ENCODED_RUSTFLAGS").unwrap_or_default();
    cargo.env("CARGO_ENCODED_RUSTFLAGS", path_remapping(&flags));
    let is_built = cargo.status().is_ok_and(|status| status.success());
    assert!(
        is_built,
        "the module for what-if.html can't be built; try `rustup target add {TARGET}`"
    );
    target_dir.join(TARGET).join("webassembly/faxsim_webassembly.wasm")
}

/// The `--remap-path-prefix` options among compiler flags. Both lists are in the format of
/// `CARGO_ENCODED_RUSTFLAGS`.
#[cfg(feature = "what-if")]
fn path_remapping(flags: &str) -> String {
    const OPTION: &str = "--remap-path-prefix";
    const SEPARATOR: &str = "\x1f";
    let flags = flags.replace(&format!("{OPTION}{SEPARATOR}"), &format!("{OPTION}="));
    let remapping = flags.split(SEPARATOR).filter(|flag| flag.starts_with(OPTION));
    remapping.collect::<Vec<_>>().join(SEPARATOR)
}

/// Lists the source files under `folder`, excluding tests and snapshots.
fn source_files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        if name == "snapshots" || name.ends_with("tests") {
            continue;
        }
        if path.is_dir() { found.extend(source_files(&path)?) } else { found.push(path) }
    }
    found.sort_unstable();
    Ok(found)
}

/// Returns the commit that Cargo recorded when it packaged the crate.
fn package_commit() -> Option<String> {
    let text = fs::read_to_string(".cargo_vcs_info.json").ok()?;
    let (_, commit) = text.split_once("\"sha1\": \"")?;
    Some(format_commit(commit, text.contains("\"dirty\": true")))
}

/// Returns the commit of the Git checkout, marked if the build's inputs have uncommitted changes.
fn checkout_commit() -> Option<String> {
    // Require `.git` in this folder, so that an enclosing, unrelated repository is ignored.
    fs::exists(".git").ok().filter(|&exists| exists)?;
    let git = |arguments: &[&str]| {
        let output = Command::new("git").args(arguments).output().ok()?;
        output.status.success().then(|| String::from_utf8(output.stdout).ok()).flatten()
    };
    let commit = git(&["rev-parse", "HEAD"])?;
    let mut status = vec!["status", "--porcelain", "--", "src"];
    status.extend(BUILD_INPUTS);
    Some(format_commit(&commit, !git(&status)?.is_empty()))
}

/// Abbreviates a commit hash, and appends " with changes" if `is_changed`.
fn format_commit(commit: &str, is_changed: bool) -> String {
    let changes = if is_changed { " with changes" } else { "" };
    commit.chars().take(HASH_DIGITS).collect::<String>() + changes
}
