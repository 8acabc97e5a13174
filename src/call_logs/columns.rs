//! Maps the column names in the header of a table of call detail records to fields. Only the names
//! are considered here. The `layout` module then checks that each column's cells fit the suggested
//! field.
//!
//! [`VENDOR_NAMES`] lists the column names of well-known systems, as given in their manuals. Other
//! names are matched exactly ([`EXACT_NAMES`]) or by keywords in several languages.

/// The property of a call that a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CallField {
    /// When the call was dialled or came in. In a log that lists only answered calls, when it was
    /// answered.
    Start,
    /// When the call was answered.
    Answer,
    End,
    /// When the fax was submitted.
    Submitted,
    /// Time from start to end.
    Duration,
    /// Time from answer to end.
    TalkTime,
    /// Time from start to answer.
    RingTime,
    Caller,
    Callee,
    /// The number of the site (the organisation that keeps the log), regardless of the call's
    /// direction.
    LocalNumber,
    /// The remote party's number, regardless of the call's direction.
    RemoteNumber,
    Direction,
    /// How the call ended, as a status word or a cause code.
    Result,
    /// Pages transferred in the call.
    Pages,
    /// The page count of the whole fax.
    TotalPages,
    /// An identifier shared by all calls for the same fax.
    Job,
    /// The call type or application, which marks fax calls with a value such as `Fax` or `RxFAX`.
    Kind,
    /// Descriptive text, such as the name of a party, a device or an account. It may contain `Fax`,
    /// which hints at a fax call.
    Label,
}

impl CallField {
    /// Every field with its name, as used in the `columns` option.
    pub(crate) const ALL: [(Self, &str); 18] = [
        (Self::Start, "start"),
        (Self::Answer, "answer"),
        (Self::End, "end"),
        (Self::Submitted, "submitted"),
        (Self::Duration, "duration"),
        (Self::TalkTime, "talk"),
        (Self::RingTime, "ringing"),
        (Self::Caller, "caller"),
        (Self::Callee, "callee"),
        (Self::LocalNumber, "own"),
        (Self::RemoteNumber, "remote"),
        (Self::Direction, "direction"),
        (Self::Result, "result"),
        (Self::Pages, "pages"),
        (Self::TotalPages, "all-pages"),
        (Self::Job, "job"),
        (Self::Kind, "kind"),
        (Self::Label, "name"),
    ];

    pub(crate) fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(field, _)| *field == self).map_or("", |(_, name)| name)
    }
}

/// Column names used by well-known systems, in lower case and without punctuation. They take
/// precedence over the keywords, which would miss or misread many of them.
const VENDOR_NAMES: [(&str, CallField); 51] = [
    ("src", CallField::Caller),
    ("dst", CallField::Callee),
    ("ani", CallField::Caller),
    ("dnis", CallField::Callee),
    ("clid", CallField::Label),
    ("lastapp", CallField::Kind),
    ("lastdata", CallField::Label),
    ("dcontext", CallField::Label),
    ("accountcode", CallField::Label),
    ("calleridname", CallField::Label),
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
];

/// A column whose name contains one of these keywords is ignored, even if the name also matches
/// [`FIELD_KEYWORDS`].
const IGNORED_KEYWORDS: [&str; 44] = [
    "name",
    "uuid",
    "price",
    "cost",
    "charge",
    "tariff",
    "rate",
    "preis",
    "kosten",
    "betrag",
    "prix",
    "coût",
    "precio",
    "coste",
    "costo",
    "amount",
    "currency",
    "währung",
    "codec",
    "ipaddr",
    "ipv4",
    "address",
    "mail",
    "country",
    "partition",
    "location",
    "port",
    "device",
    "gerät",
    "channel",
    "context",
    "node",
    "recording",
    "file",
    "size",
    "userid",
    "callid",
    "ring",
    "wait",
    "queue",
    "precedence",
    "resolution",
    "onbehalfof",
    "conversationid",
];

/// Keywords that identify each field, in English, German, French, Spanish, Italian, Dutch and
/// Portuguese. The first entry with a keyword that occurs in the column name wins.
const FIELD_KEYWORDS: [(CallField, &[&str]); 16] = [
    (
        CallField::Direction,
        &[
            "direction",
            "richtung",
            "sens",
            "dirección",
            "direccion",
            "direzione",
            "richting",
            "inout",
            "inbound",
            "sentreceived",
            "calltype",
            "ruftyp",
            "anruftyp",
            "typ",
        ],
    ),
    (
        CallField::TotalPages,
        &["totalpage", "pagecount", "pagetotal", "seitengesamt", "gesamtseiten"],
    ),
    (CallField::Pages, &["page", "seite", "página", "pagina", "blatt"]),
    (
        CallField::Submitted,
        &["submit", "queued", "created", "eingereicht", "erstellt", "soumis", "aufgegeben"],
    ),
    (
        CallField::Result,
        &[
            "status",
            "disposition",
            "result",
            "cause",
            "reason",
            "outcome",
            "success",
            "ergebnis",
            "estado",
            "esito",
            "stato",
            "statut",
            "état",
            "etat",
            "termination",
            "errorcode",
            "grund",
        ],
    ),
    (
        CallField::TalkTime,
        &[
            "talk",
            "bill",
            "conversation",
            "gespräch",
            "gespraech",
            "conntime",
            "connecttime",
            "connectedtime",
        ],
    ),
    (
        CallField::Duration,
        &[
            "duration",
            "duraction",
            "dauer",
            "durée",
            "duree",
            "duración",
            "duracion",
            "durata",
            "duração",
            "duur",
            "elapsed",
            "length",
            "länge",
            "seconds",
            "sekunden",
            "secs",
            "calltime",
            "jobtime",
            "transmissiontime",
        ],
    ),
    (
        CallField::End,
        &["hangup", "disconnect", "endtime", "enddate", "timeend", "ended", "stop", "finish"],
    ),
    (
        CallField::Answer,
        &["answer", "connect", "established", "linktime", "pickup", "angenommen", "annahme"],
    ),
    (
        CallField::Start,
        &[
            "start", "begin", "inizio", "inicio", "début", "debut", "date", "datum", "fecha",
            "data", "time", "zeit", "hora", "heure", "stamp", "epoch", "tijd", "ora",
        ],
    ),
    (
        CallField::LocalNumber,
        &["own", "eigene", "local", "ddi", "did", "extension", "nebenstelle", "durchwahl"],
    ),
    (
        CallField::Callee,
        &[
            "callee",
            "called",
            "callto",
            "dialed",
            "dialled",
            "dest",
            "ziel",
            "angerufen",
            "gerufen",
            "gewählt",
            "appelé",
            "appele",
            "llamado",
            "chiamato",
            "recipient",
            "receiver",
            "empfänger",
            "empfaenger",
            "bnumber",
            "bnummer",
            "tonumber",
            "tofax",
        ],
    ),
    (
        CallField::Caller,
        &[
            "caller",
            "calling",
            "callfrom",
            "source",
            "origin",
            "anrufer",
            "anrufend",
            "rufende",
            "quelle",
            "appelant",
            "llamante",
            "chiamante",
            "sender",
            "absender",
            "expéditeur",
            "anumber",
            "anummer",
            "fromnumber",
            "fromfax",
            "cli",
        ],
    ),
    (
        CallField::RemoteNumber,
        &[
            "remote",
            "faxnumber",
            "faxnummer",
            "phonenumber",
            "telefonnummer",
            "rufnummer",
            "number",
            "nummer",
            "numéro",
            "numero",
            "número",
            "gegenstelle",
            "partner",
            "tsi",
            "csi",
        ],
    ),
    (CallField::Job, &["job", "faxid"]),
    (CallField::Kind, &["service", "dienst", "medium", "application", "kind"]),
];

/// Short names that must match exactly, because they mean something else inside longer names.
const EXACT_NAMES: [(&str, CallField); 19] = [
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
    ("end", CallField::End),
    ("type", CallField::Direction),
    ("mode", CallField::Direction),
];

/// Returns the field that a column called `name` holds, and whether `name` is one of the
/// [`VENDOR_NAMES`].
pub(super) fn field_for_name(name: &str) -> Option<(CallField, bool)> {
    let name: String = name.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect();
    if let Some((_, field)) = VENDOR_NAMES.iter().find(|(vendor_name, _)| *vendor_name == name) {
        return Some((*field, true));
    }
    if let Some((_, field)) = EXACT_NAMES.iter().find(|(exact_name, _)| *exact_name == name) {
        return Some((*field, false));
    }
    if IGNORED_KEYWORDS.iter().any(|word| name.contains(word)) {
        return None;
    }
    let contains_any = |words: &&[&str]| words.iter().any(|word| name.contains(word));
    FIELD_KEYWORDS.iter().find(|(_, words)| contains_any(words)).map(|(field, _)| (*field, false))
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
        for name in ["Customer name", "price", "callid", "Kosten", "destIpAddr", "uuid", ""] {
            assert_eq!(field_for_name(name), None, "{name}");
        }
    }
}
