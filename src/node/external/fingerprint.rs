//! Identifies a node's program, so that a study never mixes the runs of two.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use crate::base::ordering::CompactSet;

/// Returns a hash of a command's words and of the program's reply to `hello`. A word that names a
/// file counts by its contents and those of the [modules](sibling_modules) that it uses.
///
/// An interpreter counts only by its name, because it differs between the machines of a study.
pub(super) fn fingerprint(words: &[String], hello: &str) -> String {
    let mut parts = vec![hello.as_bytes().to_vec()];
    let mut files: Vec<_> = words.iter().map(|word| source_file(word)).collect();
    if files[1..].iter().any(Option::is_some) {
        files[0] = files[0].take().filter(|program| !is_binary(program));
    } else if files[0].is_none() {
        files[0] = find_on_path(&words[0]);
    }
    for (index, (word, file)) in words.iter().zip(files).enumerate() {
        match file {
            Some(file) => parts.extend(contents_with_modules(file)),
            None if index == 0 => {
                parts.push(
                    Path::new(word).file_stem().unwrap_or_default().as_encoded_bytes().into(),
                );
            }
            None => {
                parts.push(word.as_bytes().into());
                // The word may be a command for a shell.
                for script in scripts_named_in(word, Path::new(".")) {
                    parts.extend(contents_with_modules(script));
                }
            }
        }
    }
    let mut hash = blake3::Hasher::new();
    for part in &parts {
        hash.update(blake3::hash(part).as_bytes());
    }
    hash.finalize().to_hex()[..32].to_owned()
}

/// Returns the file that a word of a command names: `FILE`, `--option=FILE`, or a script without
/// its extension, as in `python3 -m ring` and `node ring`.
fn source_file(word: &str) -> Option<PathBuf> {
    let value = word.split_once('=').map_or(word, |(_, value)| value);
    let candidates =
        [word.to_owned(), value.to_owned(), word.replace('.', "/") + ".py", format!("{word}.js")];
    candidates.into_iter().map(PathBuf::from).find(|path| path.is_file())
}

fn is_binary(file: &Path) -> bool {
    fs::read(file).is_ok_and(|bytes| str::from_utf8(&bytes).is_err())
}

fn find_on_path(program: &str) -> Option<PathBuf> {
    let file_name = format!("{program}{}", env::consts::EXE_SUFFIX);
    env::split_paths(&env::var_os("PATH")?)
        .map(|folder| folder.join(&file_name))
        .find(|it| it.is_file())
}

/// Returns the contents of `file` and of all modules that it uses, directly or not.
fn contents_with_modules(file: PathBuf) -> Vec<Vec<u8>> {
    let mut files = vec![file];
    let mut contents = Vec::new();
    while let Some(file) = files.get(contents.len()).cloned() {
        let bytes = fs::read(&file).unwrap_or_default();
        let Ok(text) = str::from_utf8(&bytes) else {
            contents.push(bytes);
            continue;
        };
        let mut modules = sibling_modules(&file, text);
        modules.extend(scripts_named_in(text, folder_of(&file)));
        for module in modules {
            if !files.iter().any(|known| known.canonicalize().ok() == module.canonicalize().ok()) {
                files.push(module);
            }
        }
        // Git may have converted the line endings.
        contents.push(text.replace("\r\n", "\n").into_bytes());
    }
    contents
}

/// Returns the files of the same language that the source `text` of `file` may import: those beside
/// it whose name it mentions, and all in the folders that it mentions.
fn sibling_modules(file: &Path, text: &str) -> CompactSet<PathBuf> {
    let words: CompactSet<_> =
        text.split(|it: char| !it.is_alphanumeric() && !"_-".contains(it)).collect();
    let is_mentioned = |path: &PathBuf| {
        path.file_stem().and_then(|stem| stem.to_str()).is_some_and(|stem| words.contains(stem))
    };
    let mentioned = entries_of(folder_of(file)).filter(is_mentioned);
    let with_contents = mentioned.flat_map(|path| entries_of(&path).chain([path]));
    with_contents
        .filter(|path| {
            path.is_file() && path.extension().is_some() && path.extension() == file.extension()
        })
        .collect()
}

/// Returns the programs of any language that `text` names by their path, as a shell script does.
/// Other files do not count, because a node may write to them.
fn scripts_named_in(text: &str, folder: &Path) -> CompactSet<PathBuf> {
    const EXTENSIONS: [&str; 14] = [
        "bat", "cjs", "cmd", "jar", "js", "lua", "mjs", "php", "pl", "ps1", "py", "rb", "sh", "ts",
    ];
    let mut scripts = CompactSet::new();
    for word in text.split(|it: char| it.is_whitespace() || "\"'`;()=&|".contains(it)) {
        let path = Path::new(word);
        let is_script =
            path.extension().is_some_and(|it| EXTENSIONS.iter().any(|known| it == *known));
        if let Some(name) = path.file_name()
            && is_script
        {
            // The second is for a path such as `$HERE/ring.py`.
            scripts
                .extend([path.to_owned(), folder.join(name)].into_iter().find(|it| it.is_file()));
        }
    }
    scripts
}

fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

fn entries_of(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}
