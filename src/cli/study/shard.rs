//! Which part of a study's work a process does: shard K of N, as said or as a cluster says it.

use std::env;

use crate::study_store::shard::Shard;

/// Reads `K/N`, `slurm` or `kubernetes/N`.
pub(in crate::cli) fn parse(text: &str) -> Result<Shard, String> {
    parse_in(text, &|name| env::var(name).ok())
}

fn parse_in(text: &str, variable: &dyn Fn(&str) -> Option<String>) -> Result<Shard, String> {
    let number = |name: &str| -> Result<u32, String> {
        let text = variable(name).ok_or_else(|| format!("{name} is not set; {HOW}"))?;
        text.parse().map_err(|_| format!("{name} is `{text}`, not a number; {HOW}"))
    };
    let (number, count) = match text.split_once('/') {
        None if text == "slurm" => {
            let count = number("SLURM_ARRAY_TASK_COUNT")?;
            let first = number("SLURM_ARRAY_TASK_MIN")?;
            let last = number("SLURM_ARRAY_TASK_MAX")?;
            let from_first = number("SLURM_ARRAY_TASK_ID")?.saturating_sub(first);
            // `SLURM_ARRAY_TASK_STEP` is 1 where the tasks are given as a list.
            let (all, gaps) = (last.saturating_sub(first), count.saturating_sub(1).max(1));
            let step = (all / gaps).max(1);
            if all % gaps != 0 || from_first % step != 0 {
                return Err(format!(
                    "the tasks of this array are not evenly spaced, so they cannot be mapped to shards; submit \
                     it with --array=0-{}",
                    count.saturating_sub(1)
                ));
            }
            (from_first / step, count)
        }
        Some(("kubernetes", count)) => {
            (number("JOB_COMPLETION_INDEX")?, count.parse().map_err(|_| HOW)?)
        }
        Some((number, count)) => {
            (number.parse().map_err(|_| HOW)?, count.parse().map_err(|_| HOW)?)
        }
        None => return Err(HOW.to_owned()),
    };
    if number >= count {
        return Err(format!("there is no shard {number} of {count}: the first is 0; {HOW}"));
    }
    Ok(Shard { number, count })
}

const HOW: &str = "write K/N with K from 0, such as 0/4, or `slurm` in an array job, or `kubernetes/N` \
                   in an indexed job with N completions";

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str, variables: &[(&str, &str)]) -> Result<(u32, u32), String> {
        let variable = |name: &str| {
            variables.iter().find(|(it, _)| *it == name).map(|(_, value)| (*value).to_owned())
        };
        parse_in(text, &variable).map(|Shard { number, count }| (number, count))
    }

    #[test]
    fn shards_are_said_or_read_off_the_cluster() {
        assert_eq!(parse("0/4", &[]), Ok((0, 4)));
        let slurm = |tasks: &[u32], task: u32| {
            let said = [task, tasks[0], tasks[tasks.len() - 1], tasks.len() as u32];
            let said = said.map(|number| number.to_string());
            let names = ["ID", "MIN", "MAX", "COUNT"].map(|it| format!("SLURM_ARRAY_TASK_{it}"));
            let said: Vec<_> = names.iter().zip(&said).map(|(it, said)| (&**it, &**said)).collect();
            parse("slurm", &said)
        };
        for tasks in [&[0, 1, 2][..], &[1, 3, 5, 7], &[4], &[10, 20]] {
            for (shard, task) in (0..).zip(tasks) {
                assert_eq!(slurm(tasks, *task), Ok((shard, tasks.len() as u32)));
            }
        }
        for (tasks, task) in [(&[0, 1, 5], 1), (&[1, 2, 7], 2)] {
            let said = slurm(tasks, task).unwrap_err();
            assert!(said.ends_with("submit it with --array=0-2"), "{said}");
        }
        assert_eq!(parse("kubernetes/8", &[("JOB_COMPLETION_INDEX", "2")]), Ok((2, 8)));
    }

    #[test]
    fn what_is_no_shard_is_refused() {
        for text in ["4", "4/4", "a/4", "1/b", "kubernetes/4", "slurm", "-1/4", "0/0"] {
            let said = parse(text, &[]).unwrap_err();
            assert!(said.ends_with(HOW), "{text}: {said}");
        }
    }
}
