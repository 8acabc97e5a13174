//! The command lines that folders store, and from which the keys of their answers are hashed. Up to release
//! 0.1.5, they had `--rules` for `--policy`, and `plan` had the option `--survive-server[=TIME]`.

use super::words::Spelling;
use crate::base::units::Span;

const POLICY: &str = "--policy";
const RULES: &str = "--rules";
const SURVIVE_SERVER: &str = "--survive-server";

/// Returns a stored command line with today's names of its options.
pub(super) fn upgrade_line(line: &str) -> String {
    line.replacen(&format!(" {RULES} "), &format!(" {POLICY} "), 1)
}

/// Returns the `words` of a command as earlier releases wrote them, if those differ.
pub(crate) fn earlier_spelling(words: &[String]) -> Option<Vec<String>> {
    let index = words.iter().position(|word| word == POLICY)?;
    let mut earlier = words.to_vec();
    RULES.clone_into(&mut earlier[index]);
    Some(earlier)
}

/// Returns the `words` of a command as they are hashed into the key of its answer.
pub(crate) fn hashed_words(words: &[String]) -> Vec<String> {
    let mut hashed = words.to_vec();
    for index in 1..words.len() {
        match words[index - 1].as_str() {
            "--set" => hashed[index] = Spelling::Older.option(&words[index]),
            "--part" => hashed[index] = Spelling::Older.part(&words[index]),
            _ => {}
        }
    }
    hashed
}

/// Returns whether a stored command line has only options that still exist.
pub(crate) fn is_repeatable(line: &str) -> bool {
    !line.contains(SURVIVE_SERVER)
}

/// Returns the `words` of a command with `--survive-server` in place of `--also "server down"`, if they have
/// that situation.
pub(crate) fn with_removed_option(words: &[String]) -> Option<Vec<String>> {
    let situations: Vec<_> =
        (1..words.len()).filter(|&index| words[index - 1] == "--also").collect();
    let (index, option) = situations
        .iter()
        .rev()
        .find_map(|&index| Some((index, survive_server_option(&words[index])?)))?;
    let mut earlier = words.to_vec();
    // The option came after all situations.
    earlier.insert(situations.last()? + 1, option);
    earlier.drain(index - 1..=index);
    Some(earlier)
}

fn survive_server_option(situation: &str) -> Option<String> {
    match situation.strip_prefix("server down")? {
        "" => Some(SURVIVE_SERVER.to_owned()),
        timing => {
            let duration: Span = timing.strip_prefix(" for ")?.parse().ok()?;
            Some(format!("{SURVIVE_SERVER}={duration}"))
        }
    }
}

/// Introduces an answer that a model `revision` saved for the words of [`with_removed_option`].
pub(crate) fn removed_option_note(revision: u32) -> String {
    format!(
        "this is the saved answer of model revision {revision} to {SURVIVE_SERVER}, which judged the whole \
         run as well as the outage; to simulate --also instead, choose another folder or add --force"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Vec<String> {
        line.split(';').map(str::to_owned).collect()
    }

    #[test]
    fn server_outage_becomes_the_option_after_all_situations() {
        let today =
            words("plan;a.toml;--also;server down for 60 min;--also;20 % more;--set;load=2");
        let earlier = words("plan;a.toml;--also;20 % more;--survive-server=1 h;--set;load=2");
        assert_eq!(with_removed_option(&today), Some(earlier));
    }

    #[test]
    fn other_outages_had_no_option() {
        for situation in ["server down at 10:00", "server down: lost < 1", "fax1 down"] {
            assert_eq!(
                with_removed_option(&words(&format!("plan;a.toml;--also;{situation}"))),
                None
            );
        }
    }
}
