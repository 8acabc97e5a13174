//! Parses `--shard`, which makes a process run only its share of a study: shard K of N. The numbers
//! are given directly or come from a cluster's environment variables.

use std::env;

use crate::analysis::store::RunStore;
use crate::analysis::study_store::shard::Shard;
use crate::cli::exit::Failure;
use crate::cli::output::screen;
use crate::report::format;

/// Says that `shard` has saved its `runs` in the folder of `store`.
pub(in crate::cli) fn finish(
    store: &RunStore,
    Shard { number, count }: Shard,
    runs: &str,
) -> Result<(), Failure> {
    let (folder, _) = store.finish_folder()?.expect("--shard needs a folder");
    let folder = format::path_argument(folder);
    screen::print(&format!(
        "shard {number} of {count} is done ({runs}); combine the shards with `faxsim merge {folder}`\n"
    ))
}

/// Parses `K/N`, `slurm` or `kubernetes/N`.
pub(in crate::cli) fn parse(text: &str) -> Result<Shard, String> {
    parse_with_env(text, &|name| env::var(name).ok())
}

fn parse_with_env(text: &str, env_var: &dyn Fn(&str) -> Option<String>) -> Result<Shard, String> {
    let env_number = |name: &str| -> Result<u32, String> {
        let text = env_var(name).ok_or_else(|| format!("{name} is not set; {USAGE_HINT}"))?;
        text.parse().map_err(|_| format!("{name} is `{text}`, not a number; {USAGE_HINT}"))
    };
    let (number, count) = match text.split_once('/') {
        None if text == "slurm" => {
            let count = env_number("SLURM_ARRAY_TASK_COUNT")?;
            let first = env_number("SLURM_ARRAY_TASK_MIN")?;
            let last = env_number("SLURM_ARRAY_TASK_MAX")?;
            let offset = env_number("SLURM_ARRAY_TASK_ID")?.saturating_sub(first);
            // Derive the step from the range of IDs. `SLURM_ARRAY_TASK_STEP` cannot be used,
            // because it is 1 whenever the tasks are given as a list.
            let id_range = last.saturating_sub(first);
            let gaps = count.saturating_sub(1).max(1);
            let step = (id_range / gaps).max(1);
            if id_range % gaps != 0 || offset % step != 0 {
                return Err(format!(
                    "the tasks of this array are not evenly spaced, so they cannot be mapped to shards; submit \
                     it with --array=0-{}",
                    count.saturating_sub(1)
                ));
            }
            (offset / step, count)
        }
        Some(("kubernetes", count)) => {
            (env_number("JOB_COMPLETION_INDEX")?, count.parse().map_err(|_| USAGE_HINT)?)
        }
        Some((number, count)) => {
            (number.parse().map_err(|_| USAGE_HINT)?, count.parse().map_err(|_| USAGE_HINT)?)
        }
        None => return Err(USAGE_HINT.to_owned()),
    };
    if number >= count {
        return Err(format!("there is no shard {number} of {count}: the first is 0; {USAGE_HINT}"));
    }
    Ok(Shard { number, count })
}

const USAGE_HINT: &str = "write K/N with K from 0, such as 0/4, or `slurm` in an array job, or `kubernetes/N` \
                   in an indexed job with N completions";

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `text` in an environment of only `variables`. Returns (shard number, shard count).
    fn parse(text: &str, variables: &[(&str, &str)]) -> Result<(u32, u32), String> {
        let env_var = |name: &str| {
            variables.iter().find(|(it, _)| *it == name).map(|(_, value)| (*value).to_owned())
        };
        parse_with_env(text, &env_var).map(|Shard { number, count }| (number, count))
    }

    #[test]
    fn shard_is_explicit_or_read_from_cluster_environment() {
        assert_eq!(parse("0/4", &[]), Ok((0, 4)));
        let slurm = |tasks: &[u32], task: u32| {
            let values = [task, tasks[0], tasks[tasks.len() - 1], tasks.len() as u32];
            let values = values.map(|number| number.to_string());
            let names = ["ID", "MIN", "MAX", "COUNT"].map(|it| format!("SLURM_ARRAY_TASK_{it}"));
            let variables: Vec<_> =
                names.iter().zip(&values).map(|(name, value)| (&**name, &**value)).collect();
            parse("slurm", &variables)
        };
        for tasks in [&[0, 1, 2][..], &[1, 3, 5, 7], &[4], &[10, 20]] {
            for (shard, task) in (0..).zip(tasks) {
                assert_eq!(slurm(tasks, *task), Ok((shard, tasks.len() as u32)));
            }
        }
        for (tasks, task) in [(&[0, 1, 5], 1), (&[1, 2, 7], 2)] {
            let message = slurm(tasks, task).unwrap_err();
            assert!(message.contains("--array=0-2"), "{message}");
        }
        assert_eq!(parse("kubernetes/8", &[("JOB_COMPLETION_INDEX", "2")]), Ok((2, 8)));
    }

    #[test]
    fn invalid_shard_is_rejected() {
        for text in ["4", "4/4", "a/4", "1/b", "kubernetes/4", "slurm", "-1/4", "0/0"] {
            let message = parse(text, &[]).unwrap_err();
            assert!(message.ends_with(USAGE_HINT), "{text}: {message}");
        }
    }
}
