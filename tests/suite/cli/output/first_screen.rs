//! Tests that each kind of page that compares or sizes shows its result without scrolling.

use std::fs;

use crate::browser;
use crate::cli::TestDir;

const THIRTY_SERVERS: &str = "length = '1 h'\nservers.regional-accounts-receivable = { count = 30, lines = 2 }\n\
    clients.pc = { count = 30, server = 'regional-accounts-receivable' }\n\
    traffic = [{ from = 'pc1', rate = '250 /h' }, { from = 'pc', rate = '200 /h' }]\n";

#[test]
#[ignore = "needs Chromium and many runs"]
fn headline_and_a_whole_chart_fit_the_first_screen() {
    let dir = TestDir::new(THIRTY_SERVERS);
    dir.faxsim("new old.toml --example three-departments");
    dir.faxsim("new one.toml --example one-office");
    let site = fs::read_to_string(dir.path("old.toml")).unwrap();
    fs::write(dir.path("same.toml"), &site).unwrap();
    fs::write(dir.path("new.toml"), site.replacen("lines = 2", "lines = 1", 1)).unwrap();
    let commands = [
        "compare old.toml --policy conventional,patent",
        "compare old.toml --policy all",
        "compare office.toml",
        "compare old.toml new.toml",
        "compare old.toml same.toml",
        "compare old.toml --policy all --vary load=0.5,1,2",
        "compare old.toml --policy conventional,patent,hardened --vary load=0.5,1,2 --vary sales.lines=1..3",
        "compare old.toml new.toml same.toml",
        "compare old.toml new.toml --policy conventional,patent --vary load=0.5,1,2",
        "failover old.toml --policy conventional,patent,hardened,shared-queue",
        "failover old.toml new.toml",
        "failover one.toml --part fax",
        "plan one.toml",
        "plan old.toml --choose sales.lines=1..4 --choose legal.lines=1..3",
    ];
    let mut pages = Vec::new();
    for (index, command) in commands.into_iter().enumerate() {
        dir.faxsim(&format!("{command} --replications 8 --report page-{index}"));
        pages.push(dir.path(&format!("page-{index}/index.html")));
    }
    let Some(problems) = browser::first_screen_problems(&pages) else { return };
    assert_eq!(problems, [""; 0]);
    browser::assert_readable(&dir.path(""));

    // These pages open with a table in columns, one in rows, and strips.
    for path in [&pages[0], &pages[1], &pages[5]] {
        let page = fs::read_to_string(path).unwrap();
        fs::write(path, page.replace("</header>", "</header><div style='height:550px'></div>"))
            .unwrap();
        let problems = browser::first_screen_problems(std::slice::from_ref(path)).unwrap();
        assert_eq!(problems.len(), 2, "what is cut off counts at both widths: {problems:?}");
    }
}
