//! The section of a page that shows an average year of random failures.

use maud::{Html, html};

use crate::report::page::numeric_table;
use crate::sizing::report::year::{COLUMNS, HEADING, notes, rows, summary};
use crate::sizing::results::year::Year;

pub(super) fn section(year: &Year) -> Html {
    html! { section #year {
        h2 { (HEADING) }
        p { (summary(year).join(" ")) }
        @if year.downtime.is_ok() { (numeric_table(&COLUMNS, rows(year))) }
        p.pale { (notes(year).join(" ")) }
    } }
}
