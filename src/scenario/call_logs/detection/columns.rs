//! Suggests fields for the headings of an unknown table. Only the names
//! are considered here. The `guess` module then checks that each column's cells fit the suggested
//! field.
//!
//! Names are matched exactly ([`VENDOR_NAMES`], [`EXACT_NAMES`]), or by whole words in several
//! languages.

use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::mapping::field::CallField;

/// Column names that tables borrow from well-known systems, in lower case and without punctuation.
/// They take precedence over the keywords, which would miss or misread many of them.
const VENDOR_NAMES: &[(&str, CallField)] = &[
    ("src", CallField::Caller),
    ("dst", CallField::Callee),
    ("srcnum", CallField::Caller),
    ("dstnum", CallField::Callee),
    ("ani", CallField::Caller),
    ("dnis", CallField::Callee),
    ("clid", CallField::CallerName),
    ("lastapp", CallField::Application),
    ("lastdata", CallField::Label),
    ("dcontext", CallField::Context),
    ("accountcode", CallField::Label),
    ("calleridname", CallField::CallerName),
    ("endpointname", CallField::Label),
    ("origdevicename", CallField::Label),
    ("destdevicename", CallField::Label),
    ("endpointtype", CallField::Kind),
    ("calldate", CallField::Start),
    ("billsec", CallField::TalkTime),
    ("disposition", CallField::Result),
    ("calleridnumber", CallField::Caller),
    ("destinationnumber", CallField::Callee),
    ("callerdestination", CallField::RemoteNumber),
    ("startstamp", CallField::Start),
    ("answerstamp", CallField::Answer),
    ("endstamp", CallField::End),
    ("hangupcause", CallField::Result),
    ("faxmode", CallField::Direction),
    ("faxcalleridnumber", CallField::Caller),
    ("faxdestination", CallField::Callee),
    ("faxuri", CallField::RemoteNumber),
    ("faxlocalstationid", CallField::LocalNumber),
    ("faxsuccess", CallField::Result),
    ("faxresulttext", CallField::Result),
    ("faxdocumenttransferredpages", CallField::Pages),
    ("faxdocumenttotalpages", CallField::TotalPages),
    ("faxduration", CallField::Duration),
    ("faxdate", CallField::Start),
    ("faxepoch", CallField::Start),
    ("datetimeorigination", CallField::Start),
    ("datetimeconnect", CallField::Answer),
    ("datetimedisconnect", CallField::End),
    ("callingpartynumber", CallField::Caller),
    ("finalcalledpartynumber", CallField::Callee),
    ("originalcalledpartynumber", CallField::Callee),
    ("origcausevalue", CallField::Result),
    ("destcausevalue", CallField::Result),
    ("incoming", CallField::Direction),
    ("ringing", CallField::RingTime),
    ("ringtime", CallField::RingTime),
    ("ringduration", CallField::RingTime),
    ("talking", CallField::TalkTime),
    ("sendtime", CallField::Start),
    ("senttime", CallField::Start),
    ("callid", CallField::CallId),
    ("uniqueid", CallField::CallId),
    ("linkedid", CallField::LinkedId),
    // The lists of cloud fax services.
    ("pagessubmitted", CallField::TotalPages),
    ("recordingduration", CallField::Duration),
    // The journals of printers.
    ("dura", CallField::Duration),
    ("usagetime", CallField::Duration),
    ("pgs", CallField::Pages),
    ("fromto", CallField::RemoteNumber),
    ("tofrom", CallField::RemoteNumber),
    ("fromortonumber", CallField::RemoteNumber),
    ("faxnoname", CallField::RemoteNumber),
    ("destinationaddress", CallField::RemoteNumber),
];

/// A column whose name has one of these words is ignored, even if the name also matches
/// [`FIELD_KEYWORDS`].
const IGNORED_KEYWORDS: &str = "name uuid price cost charge tariff rate preis kosten betrag prix \
    coût precio coste costo amount currency währung codec ipaddr ip address mail email country \
    partition location port device gerät channel context node recording file size userid callid \
    ring wait queue hold precedence resolution onbehalfof conversationid fromtype totype \
    finaltype callertype calleetype sourcetype desttype destinationtype numbertype updated modified header orientation \
    delay retry retries timeout viewed imagestatus readstatus";

/// Words that identify each field, in English, German, French, Spanish, Italian, Dutch and
/// Portuguese. The first entry with a word that occurs in the column name wins.
const FIELD_KEYWORDS: [(CallField, &str); 16] = [
    (
        CallField::Direction,
        "direction richtung sens dirección direccion direzione richting sentido inout inbound sentreceived \
         type typ",
    ),
    (CallField::TotalPages, "totalpage pagecount pagetotal pagestotal seitengesamt gesamtseite"),
    (CallField::Pages, "page seite página pagina pagine blatt"),
    (
        CallField::Submitted,
        "submit submitted submission queued create created creation eingereicht erstellt soumis aufgegeben",
    ),
    (
        CallField::Result,
        "status disposition result resultado resultaat cause reason outcome success successful \
         ergebnis estado esito stato statut état etat termination errorcode grund",
    ),
    (
        CallField::TalkTime,
        "talk bill billable conversation gespräch gespraech conntime connecttime connectedtime",
    ),
    (
        CallField::Duration,
        "duration duraction dauer durée duree duración duracion durata duração duracao duur elapsed length \
         länge seconds sekunden secs calltime jobtime transmissiontime",
    ),
    (CallField::End, "hangup disconnect end stop stopped finish completed completion"),
    (CallField::Answer, "answer connect connection established linktime pickup angenommen annahme"),
    (
        CallField::Start,
        "start begin beginn inizio inicio début debut date datum fecha data time zeit hora heure \
         stamp epoch tijd ora",
    ),
    (CallField::LocalNumber, "own eigene local ddi did extension nebenstelle durchwahl ramal"),
    (
        CallField::Callee,
        "callee called callto dialed dialled dest destination destino destinatario destinataire \
         destinazione ziel angerufen angerufener gerufen gewählt appelé appele llamado chiamato \
         recipient receiver empfänger empfaenger bnumber bnummer tonumber tofax",
    ),
    (
        CallField::Caller,
        "caller calling callfrom source origin origination originating originator anrufer anrufend \
         rufende quelle appelant llamante chiamante sender absender expéditeur anumber anummer \
         anrufender rufender fromnumber fromfax cli initiator",
    ),
    (
        CallField::RemoteNumber,
        "remote rufnummer number nummer numéro numero número gegenstelle partner tsi csi csid identification phone telephone",
    ),
    (CallField::Job, "job faxid"),
    (CallField::Kind, "service dienst medium application kind"),
];

/// Further parts of compounds such as `callduration` and `Verbindungsdauer`.
const COMPOUND_PARTS: &str = "call fax phone party id no nr num total count code sec msec ms min \
    minute utc gmt at of sip sent send last final first ruf anruf telefon telefoon verbindung uhr \
    anzahl zahl gesamt sende empfang übertragung gesprek";
/// Endings that a part of a compound may have.
const ENDINGS: &str = "s e n d ed en ing";
/// Headings of an identifier that no other call has.
const RECORD_IDS: &str = "id uuid guid sid callsid calluuid sessionid messageid transactionid";
/// Longer headings are not column names.
const MAX_NAME_BYTES: usize = 100;

/// Short names that must match exactly, because they mean something else inside longer names.
const EXACT_NAMES: [(&str, CallField); 28] = [
    ("application", CallField::Application),
    ("received", CallField::Start),
    ("sent", CallField::Start),
    ("sentat", CallField::Start),
    ("receivedat", CallField::Start),
    ("senton", CallField::Start),
    ("receivedon", CallField::Start),
    ("from", CallField::Caller),
    ("von", CallField::Caller),
    ("de", CallField::Caller),
    ("da", CallField::Caller),
    ("a", CallField::Caller),
    ("to", CallField::Callee),
    ("an", CallField::Callee),
    ("nach", CallField::Callee),
    ("b", CallField::Callee),
    ("para", CallField::Callee),
    ("à", CallField::Callee),
    ("vers", CallField::Callee),
    ("at", CallField::Start),
    ("ende", CallField::End),
    ("fin", CallField::End),
    ("art", CallField::Kind),
    ("fax", CallField::Kind),
    ("isfax", CallField::Kind),
    ("end", CallField::End),
    ("type", CallField::Direction),
    ("mode", CallField::Direction),
];

/// Returns whether the undecodable bytes in `name` may be letters of a word that identifies a field.
pub(crate) fn may_hide_keyword(name: &str) -> bool {
    let name = name.to_lowercase();
    let undecoded = |word: &str| word.replace(|letter: char| !letter.is_ascii(), "\u{fffd}");
    let mut keywords = FIELD_KEYWORDS.iter().flat_map(|(_, list)| list.split(' '));
    name.contains(char::REPLACEMENT_CHARACTER)
        && (keywords.any(|word| !word.is_ascii() && name.contains(&undecoded(word)))
            || EXACT_NAMES.iter().any(|(word, _)| name == undecoded(word)))
}

/// Returns whether a column called `name` holds money.
pub(super) fn is_price(name: &str) -> bool {
    const PRICE_WORDS: &str = "price cost costs charge charges fee fees amount tariff total preis kosten \
        betrag gebühr prix coût precio coste costo usd eur gbp";
    name.contains(['$', '€', '£'])
        || words::split(name).iter().any(|word| words::is_in(PRICE_WORDS, word))
}

/// Returns the field that a column called `name` holds, and whether `name` is one of the
/// [`VENDOR_NAMES`].
pub(crate) fn field_for_name(name: &str) -> Option<(CallField, bool)> {
    if name.len() > MAX_NAME_BYTES {
        return None;
    }
    let words = words::split(name);
    let name = words.concat();
    if let Some((_, field)) = VENDOR_NAMES.iter().find(|(vendor_name, _)| *vendor_name == name) {
        return Some((*field, true));
    }
    if let Some((_, field)) = EXACT_NAMES.iter().find(|(exact_name, _)| *exact_name == name) {
        return Some((*field, false));
    }
    if words::is_in(RECORD_IDS, &name) {
        return Some((CallField::RecordId, false));
    }
    // As in `from.phoneNumber`.
    if let [party, rest @ ..] = &words[..]
        && let Some(index) = ["from", "to"].iter().position(|it| it == party)
        && rest.iter().all(|word| words::is_in("phone telephone tel fax number num no", word))
    {
        return Some(([CallField::Caller, CallField::Callee][index], false));
    }
    let mut is_boundary = Vec::new();
    for word in &words {
        is_boundary.extend(&part_boundaries(word)[..word.len()]);
    }
    is_boundary.push(true);
    let has_any = |list: &str| {
        list.split(' ').any(|keyword| {
            let mut places = name.match_indices(keyword).map(|(at, _)| at);
            places.any(|at| is_boundary[at] && is_boundary[at + keyword.len()])
        })
    };
    if has_any(IGNORED_KEYWORDS) {
        return None;
    }
    let (field, _) = FIELD_KEYWORDS.iter().find(|(_, list)| has_any(list))?;
    // An identifier such as `connection_id` is a number, but measures nothing.
    let is_id = words.last().is_some_and(|word| word == "id");
    (!(is_id && (field.is_timestamp() || field.is_duration()))).then_some((*field, false))
}

/// Returns, for each byte offset in `word` and for its end, whether a part of the word starts
/// there. A word has several parts only if all of them are known.
fn part_boundaries(word: &str) -> Vec<bool> {
    let lists = FIELD_KEYWORDS.iter().map(|(_, list)| *list);
    let lists = lists.chain([IGNORED_KEYWORDS, COMPOUND_PARTS]);
    let mut is_reached = vec![false; word.len() + 1];
    is_reached[0] = true;
    let mut parts = Vec::new();
    for start in 0..word.len() {
        if !is_reached[start] {
            continue;
        }
        let lists = lists.clone().chain((start > 0).then_some(ENDINGS));
        for part in lists.flat_map(|list| list.split(' ')) {
            if word[start..].starts_with(part) {
                is_reached[start + part.len()] = true;
                parts.push((start, start + part.len()));
            }
        }
    }
    let mut is_boundary = vec![false; word.len() + 1];
    is_boundary[word.len()] = true;
    for (start, end) in parts.into_iter().rev() {
        is_boundary[start] |= is_boundary[end];
    }
    is_boundary[0] = true;
    is_boundary
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognises_column_names_of_many_systems_and_languages() {
        for (field_name, names) in [
            (
                "start",
                &[
                    "startTime",
                    "Start Time",
                    "timestart",
                    "Beginn",
                    "Datum",
                    "Date/Time Start (UTC)",
                    "Fecha",
                ][..],
            ),
            ("answer", &["Date/Time Connect (UTC)", "answer_stamp", "linktime"]),
            ("end", &["end_stamp", "EndTime", "Hangup", "dateTimeDisconnect", "Ende"]),
            (
                "duration",
                &["Duration", "Dauer (min)", "callduraction", "Durée", "seconds", "Elapsed Time"],
            ),
            ("talk", &["billsec", "talkduraction", "Gesprächsdauer", "Talk Time"]),
            (
                "caller",
                &[
                    "caller",
                    "Source Number",
                    "callernumber",
                    "callfrom",
                    "OriginationNumber",
                    "Von",
                    "Anrufer",
                ],
            ),
            (
                "callee",
                &[
                    "callee",
                    "DestinationNumber",
                    "calledNumber",
                    "callto",
                    "An",
                    "Zielrufnummer",
                    "To Fax Number",
                ],
            ),
            ("result", &["Status", "callresult", "Hangup cause", "Ergebnis"]),
            ("direction", &["Direction", "Richtung", "Sent/Received"]),
            ("pages", &["Pages", "Seiten"]),
            ("remote", &["Rufnummer", "Fax Number"]),
            ("own", &["Eigene Rufnummer"]),
        ] {
            for name in names {
                let found = field_for_name(name).map(|(field, _)| field.name());
                assert_eq!(found, Some(field_name), "{name}");
            }
        }
        for name in
            ["Customer name", "price", "Kosten", "destIpAddr", "domain_uuid", "connection_id", ""]
        {
            assert_eq!(field_for_name(name), None, "{name}");
        }
    }

    #[test]
    fn keywords_inside_other_words_do_not_match() {
        for name in ["client", "Owner", "metadata", "candidate", "Sensor", "homepage", "from_type"]
        {
            assert_eq!(field_for_name(name), None, "{name}");
        }
    }
}
