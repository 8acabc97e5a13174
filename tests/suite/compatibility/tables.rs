//! Compares the tables of earlier releases with today's, by the changelog's list of old and new columns.

/// Pairs of an older heading and today's.
type Columns = [(&'static str, &'static str)];

pub(super) const RUNS: &Columns =
    &[("rules", "policy"), ("replication", "seed"), ("metric", "metric"), ("value", "value")];
pub(super) const MEANS: &Columns = &[
    ("rules", "policy"),
    ("metric", "metric"),
    ("replications", "runs"),
    ("mean", "mean"),
    ("mean_low", "mean_low"),
    ("mean_high", "mean_high"),
];
pub(super) const DIFFERENCES: &Columns = &[
    ("difference", "difference"),
    ("difference_low", "difference_low"),
    ("difference_high", "difference_high"),
    ("verdict", "verdict"),
];
pub(super) const FAXES: &Columns = &[
    ("job", "fax"),
    ("direction", "direction"),
    ("terminal", "client"),
    ("pages", "pages"),
    ("arrived_s", "offered_s"),
    ("dials", "calls"),
    ("due_s", "due_s"),
    ("outage_delay_s", "outage_delay_s"),
];

/// Returns the cells of `table` under `headings`, without the rows that have none. Notes may follow the table.
pub(super) fn cells(table: &str, headings: &[&str]) -> Vec<Vec<String>> {
    let mut reader = csv::Reader::from_reader(table.as_bytes());
    let header = reader.headers().unwrap().clone();
    let column = |heading: &&str| header.iter().position(|it| it == *heading).expect(heading);
    let columns: Vec<_> = headings.iter().map(column).collect();
    let mut rows = Vec::new();
    for record in reader.records().map_while(Result::ok) {
        rows.push(columns.iter().map(|&index| record[index].to_owned()).collect::<Vec<_>>());
    }
    rows.retain(|row| row.iter().any(|cell| !cell.is_empty()));
    rows
}

#[track_caller]
pub(super) fn assert_same_values(older: &str, today: &str, columns: &Columns) {
    let (older_headings, todays_headings): (Vec<_>, Vec<_>) = columns.iter().copied().unzip();
    let mut expected = cells(older, &older_headings);
    for cell in expected.iter_mut().flatten().filter(|cell| *cell == "seed") {
        "patent".clone_into(cell);
    }
    assert!(!expected.is_empty(), "{older}");
    assert_eq!(cells(today, &todays_headings), expected);
}
