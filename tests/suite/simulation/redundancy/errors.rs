//! Each mistake in the keys for redundancy gets an error that points at it.

use super::parse;

const SERVERS: &str = "[servers.a]\n[servers.b]\n";
const SPARE: &str = "[servers.spare]\nswitchover-time = '1 min'\nstandby-for = ";
const GROUP: &str = "[load-balancers.main]\nservers = ['a', 'b']\n";
const DOMAIN: &str = "[failure-domains.rack]\nparts = ";
const FAULT: &str = "[[faults]]\nat = '1 h'\npart = ";

#[test]
fn mistakes_are_reported_with_their_location() {
    for (text, location, message) in [
        (format!("{GROUP}routing = 'roundrobin'"), "5:11", "did you mean `round-robin`"),
        (format!("{GROUP}weights = [1]"), "5:11", "one weight for each server"),
        (format!("{GROUP}weights = [1, 0]"), "5:15", "out of range"),
        (format!("{GROUP}overflw = true"), "5:1", "did you mean `overflow`"),
        ("standby-for = 'a'".to_owned(), "3:15", "`switchover-time = "),
        ("switchover-time = '1 min'".to_owned(), "3:19", "only a standby"),
        (format!("{SPARE}'spare'"), "5:15", "its own standby"),
        (format!("{SPARE}['a', 'a']"), "5:15", "listed twice"),
        (
            format!("standby-for = 'a'\nswitchover-time = '0 s'\n{SPARE}'b'"),
            "7:15",
            "standby itself",
        ),
        (format!("{SPARE}'a'\n[clients.pc]\nserver = 'spare'"), "5:15", "the client `pc`"),
        (
            format!("{SPARE}'a'\n[load-balancers.g]\nservers = ['a', 'spare']"),
            "5:15",
            "load balancer `g`",
        ),
        (format!("proxy = 'spare'\n{SPARE}'a'"), "6:15", "`proxy`"),
        (format!("{DOMAIN}['a', 'c']"), "4:15", "unknown server"),
        (format!("{DOMAIN}['a', 'a']"), "4:15", "listed twice"),
        (format!("{DOMAIN}['a.line']"), "4:10", "single lines"),
        (format!("{DOMAIN}['rack']\n{FAULT}'rack'"), "4:10", "is a failure domain"),
        (format!("{DOMAIN}['a']\n{FAULT}'rak'"), "7:8", "did you mean `rack`"),
        (format!("{DOMAIN}['a']\n{FAULT}'rack'\nhangs = true"), "8:9", "not to a failure domain"),
    ] {
        let error = parse(&format!("{SERVERS}{text}"), &[]).expect_err(&text).to_string();
        let is_located = error.contains(&format!("site.toml:{location}"));
        assert!(is_located && error.contains(message), "{text}\n{error}");
    }
}

#[test]
fn standby_cannot_be_the_only_place_for_second_copies() {
    let set = ["policy=hardened", "settings.hardened.copies=2"];
    let error = parse(&format!("[servers.a]\n{SPARE}'a'"), &set).unwrap_err().to_string();
    assert!(error.contains("holds no copies"), "{error}");
    parse(&format!("{SERVERS}{SPARE}'a'"), &set).unwrap();
}
