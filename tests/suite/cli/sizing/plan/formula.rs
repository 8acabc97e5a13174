//! `plan` and `plan --choose` give one figure, which independent formulas confirm.

use std::fmt::Write as _;

use crate::cli::TestDir;

const PLAN: &str = "plan office.toml --replications 2 --target calls.busy<=1%";
const SITE: &str = "policy = 'conventional'\nstart = 'Mon 08:00'\nlength = '4 h'\n\
    servers.fax.lines = 30\nfacsimiles.remote.lines = 1000\n";

/// Returns the channels for 1 % blocking of faxes, by summing the product form over all states.
fn required(fax_erlangs: f64, width: u32, voice_erlangs: f64) -> u32 {
    fn weight(erlangs: f64, calls: u32) -> f64 {
        (1..=calls).map(|call| erlangs / f64::from(call)).product()
    }
    for channels in 1..200 {
        let mut blocked = 0.0;
        let mut total = 0.0;
        for faxes in 0..=channels / width {
            for voice in 0..=channels - faxes * width {
                let state = weight(fax_erlangs, faxes) * weight(voice_erlangs, voice);
                total += state;
                if (faxes + 1) * width + voice > channels {
                    blocked += state;
                }
            }
        }
        if blocked <= 0.01 * total {
            return channels;
        }
    }
    panic!("too much traffic")
}

/// Returns a site with one hour of incoming calls for each `(hour, calls, keys of the document)`.
fn site(keys: &str, hours: &[(u32, u32, &str)]) -> String {
    let mut text = format!("{SITE}{keys}\n");
    for (hour, calls, document) in hours {
        let end = hour + 1;
        let _ = writeln!(text, "[documents.at{hour}]\npages = ['itu1']\n{document}");
        let _ = writeln!(text, "[[traffic]]\nfrom = 'remote'\ndocuments = 'at{hour}'\nredials = 0");
        let _ = writeln!(text, "stages = [{{ at = '{hour:02}:00', rate = '{calls} /h' }},");
        let _ = writeln!(text, "{{ at = '{end:02}:00', rate = '0 /h' }}]");
    }
    text
}

/// Returns the figure on which both commands agree.
fn figure(dir: &TestDir, key: &str) -> u32 {
    let text = dir.faxsim(&format!("{PLAN} --choose {key}=30")).stdout.replace('\n', " ");
    let figure: u32 = text
        .split_once(" gives ")
        .and_then(|(_, rest)| rest.split(' ').next()?.parse().ok())
        .expect(&text);
    assert_eq!(dir.faxsim(&format!("{PLAN} --json")).json()["formula"]["needed"], figure);
    figure
}

#[test]
fn hour_with_most_erlangs_is_sized() {
    for minutes in [2, 5, 8] {
        let long = format!("holding-time = '{minutes} min'");
        let dir = TestDir::new(&site("", &[(8, 120, "holding-time = '1 min'"), (10, 90, &long)]))
            .with_details();
        assert_eq!(figure(&dir, "fax.lines"), required(1.5 * f64::from(minutes), 1, 0.0));
    }
}

#[test]
fn voice_and_wide_calls_count_on_a_trunk() {
    for (voice, width) in [(12, 1), (0, 2), (5, 2), (3, 3)] {
        let trunk = format!("trunks.pri = {{ channels = 30, other-traffic = '{voice} erlang' }}");
        let site = site(&trunk, &[(9, 60, "holding-time = '2 min'")]);
        let dir = TestDir::new(&format!("{site}channels = {width}\n")).with_details();
        assert_eq!(figure(&dir, "pri.channels"), required(2.0, width, f64::from(voice)));
    }
}

#[test]
fn voice_moves_the_busy_hour() {
    let trunk = "[trunks.pri]\nchannels = 30\nother-traffic = [\
        { at = '10:00', load = '9 erlang' }, { at = '11:00', load = '1 erlang' }]";
    let call = "holding-time = '2 min'";
    let dir = TestDir::new(&site(trunk, &[(8, 90, call), (10, 30, call)])).with_details();
    assert_eq!(figure(&dir, "pri.channels"), required(1.0, 1, 9.0));
}

#[test]
fn pages_give_the_load_that_a_run_carries() {
    let trunk = "trunks.pri.channels = 30";
    let long = (10, 60, "count = 20");
    let dir = TestDir::new(&site(trunk, &[(8, 120, ""), long])).with_details();
    let run =
        TestDir::new(&site(trunk, &[long])).with_details().faxsim("run office.toml --json").json();
    let [busy, calls] =
        ["pri.channels_busy.mean", "offered"].map(|name| run["metrics"][name].as_f64().unwrap());
    let erlangs = 60.0 * 4.0 * busy / calls;
    assert_eq!(figure(&dir, "pri.channels"), required(erlangs, 1, 0.0));
}

#[test]
fn deadline_for_incoming_faxes_has_no_formula() {
    let dir = TestDir::new(&site("", &[(9, 60, "")]));
    let target = "--target=incoming.within(1 h) >= 95 %";
    let plan = dir.run(["plan", "office.toml", "--replications=2", "--json", target]).json();
    assert!(plan["formula"].is_null(), "{plan}");
}
