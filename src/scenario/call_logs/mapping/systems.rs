//! The systems whose mappings are shipped, and the marks by which their records are recognised.
//! Column names are in lower case here, without spaces and punctuation.
//!
//! The mappings are in `systems/`, each with its source. They list every heading that a field may
//! have, and those that a table lacks are left out.

use super::Mapping;
use crate::scenario::call_logs::input::dates::{ParsedDate, unix_time_in_id};

/// The rules that all telephone systems share.
pub(crate) const EXTENSION_RULES: &str = include_str!("systems/extensions.toml");
/// Unknown tables often borrow Asterisk's applications and contexts.
pub(crate) const ASTERISK_MAPPING: &str = include_str!("systems/asterisk.toml");

type CellCheck = fn(&str) -> bool;
type RowCheck = fn(&[String]) -> bool;

/// The layout and the conventions of one system's records.
#[derive(Debug)]
pub(crate) struct Format {
    pub(crate) name: &'static str,
    /// Column names that identify a header of this format, if it has them all.
    pub(crate) signature: &'static [&'static str],
    /// The orders in which the system writes its columns if it writes no header, longest first. A
    /// row may have further columns.
    pub(crate) orders: &'static [&'static [&'static str]],
    /// Checks on the cells of named columns, which identify a row that has no header.
    pub(crate) patterns: &'static [(&'static str, CellCheck)],
    /// A check that some row must pass, if another format has the same columns.
    pub(crate) some_row: Option<RowCheck>,
    /// The text of the mapping.
    pub(crate) mapping: &'static str,
    /// Whether the rows are calls that faxsim has already interpreted.
    pub(crate) is_interpreted: bool,
}

/// A table whose columns are guessed, or mapped by the user.
pub(crate) const UNKNOWN_TABLE: Format = Format {
    name: "CDR table",
    signature: &[],
    orders: &[],
    patterns: &[],
    some_row: None,
    mapping: "",
    is_interpreted: false,
};

/// Parses the text of a shipped mapping.
pub(crate) fn shipped(text: &str) -> Mapping {
    Mapping::parse_shipped(text).expect("a shipped mapping is valid")
}

impl Format {
    const fn with_header(
        name: &'static str,
        signature: &'static [&'static str],
        mapping: &'static str,
    ) -> Self {
        Self { name, signature, mapping, ..UNKNOWN_TABLE }
    }

    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        FORMATS.iter().find(|format| format.name == name)
    }

    /// Returns whether no system's conventions are known to apply.
    pub(crate) fn is_unknown(&self) -> bool {
        self.name == UNKNOWN_TABLE.name
    }
}

/// The known formats. The first one that matches is used.
pub(crate) static FORMATS: [Format; 32] = [
    CALL_LIST,
    ASTERISK_MASTER,
    ASTERISK_TABLE,
    FUSIONPBX,
    Format { signature: &["domainuuid", "calleridnumber", "destinationnumber"], ..FUSIONPBX },
    FUSIONPBX_FAX_LOG,
    Format::with_header(
        "FusionPBX fax list",
        &["faxfileuuid"],
        include_str!("systems/fusionpbx-fax-list.toml"),
    ),
    Format::with_header(
        "InterFAX inbound list",
        &["messagestatus", "receivetime", "recordingduration"],
        include_str!("systems/interfax-inbound.toml"),
    ),
    Format::with_header(
        "InterFAX outbound list",
        &["destinationfax", "submittime", "pagessent"],
        include_str!("systems/interfax-outbound.toml"),
    ),
    Format::with_header(
        "SRFax inbox",
        &["receivestatus", "epochtime", "callerid"],
        include_str!("systems/srfax-inbox.toml"),
    ),
    Format::with_header(
        "SRFax outbox",
        &["sentstatus", "datequeued", "tofaxnumber"],
        include_str!("systems/srfax-outbox.toml"),
    ),
    Format::with_header(
        "Sinch fax list",
        &["createtime", "numberofpages", "direction", "serviceid"],
        include_str!("systems/sinch.toml"),
    ),
    Format::with_header(
        "Telnyx fax list",
        &["recordtype", "connectionid", "createdat", "quality"],
        include_str!("systems/telnyx.toml"),
    ),
    Format::with_header(
        "Phaxio fax list",
        &["numpages", "istest", "createdat"],
        include_str!("systems/phaxio.toml"),
    ),
    Format::with_header(
        "SignalWire fax list",
        &["accountsid", "datecreated", "numpages"],
        include_str!("systems/signalwire.toml"),
    ),
    Format::with_header(
        "RingCentral API call log",
        &["sessionid", "starttime", "type", "action", "result"],
        include_str!("systems/ringcentral-api.toml"),
    ),
    FREESWITCH,
    Format { signature: &["ani", "destinationnumber", "billsec"], orders: &[], ..FREESWITCH },
    Format {
        signature: &["calleridnumber", "destinationnumber", "startstamp"],
        orders: &[],
        ..FREESWITCH
    },
    CISCO,
    THREE_CX_CDR,
    THREE_CX_REPORT,
    RINGCENTRAL,
    AVAYA,
    AVAYA_DELTA_SERVER,
    PANASONIC,
    OLD_FRITZ_BOX,
    FRITZ_BOX,
    Format { signature: ENGLISH_FRITZ_BOX_SIGNATURE, ..OLD_FRITZ_BOX },
    Format { signature: ENGLISH_FRITZ_BOX_SIGNATURE, ..FRITZ_BOX },
    Format {
        signature: ENGLISH_FRITZ_BOX.signature,
        some_row: Some(|row| has_fritz_box_shape(row) && is_old_outgoing_call(row)),
        ..OLD_FRITZ_BOX
    },
    ENGLISH_FRITZ_BOX,
];

const CALL_LIST: Format = Format {
    name: "faxsim call list",
    signature: &["start", "timedfrom", "direction", "kind", "file", "line"],
    mapping: include_str!("systems/call-list.toml"),
    is_interpreted: true,
    ..UNKNOWN_TABLE
};

/// The first 16 columns of Asterisk's `cdr/cdr_csv.c`. FreeSWITCH's `asterisk` template has the
/// same.
const CDR_CSV: &str = "accountcode,src,dst,dcontext,clid,channel,dstchannel,lastapp,lastdata,start,\
                       answer,end,duration,billsec,disposition,amaflags";
/// The first 15 columns of Asterisk's `cdr_custom.conf.sample`.
const CDR_CUSTOM: &str = "clid,src,dst,dcontext,channel,dstchannel,lastapp,lastdata,start,answer,\
                          end,duration,billsec,disposition,amaflags";
/// The first 12 columns of the table `cdr` in FreePBX's database `asteriskcdrdb`.
const CDR_TABLE: &str = "calldate,clid,src,dst,dcontext,channel,dstchannel,lastapp,lastdata,\
                         duration,billsec,disposition";

/// The options `loguniqueid`, `loguserfield` and `newcdrcolumns` in `cdr.conf` append columns.
const ASTERISK_MASTER: Format = Format {
    name: "Asterisk Master.csv",
    orders: &[
        &[CDR_CSV, "uniqueid,userfield,peeraccount,linkedid,sequence"],
        &[CDR_CSV, "uniqueid,peeraccount,linkedid,sequence"],
        &[CDR_CSV, "userfield,peeraccount,linkedid,sequence"],
        &[CDR_CSV, "peeraccount,linkedid,sequence"],
        &[CDR_CSV, "uniqueid"],
        &[CDR_CSV],
        &[CDR_CUSTOM, "account,uniqueid"],
        &[CDR_CUSTOM],
    ],
    patterns: &[("uniqueid", is_asterisk_id), ("linkedid", is_asterisk_id)],
    mapping: ASTERISK_MAPPING,
    ..UNKNOWN_TABLE
};

const ASTERISK_TABLE: Format = Format {
    name: "Asterisk CDR table",
    signature: &["dstchannel"],
    orders: &[
        &[
            CDR_TABLE,
            "amaflags,accountcode,uniqueid,userfield,did,recordingfile,cnum,cnam,outboundcnum,\
             outboundcnam,dstcnam,linkedid",
        ],
        &[CDR_TABLE, "amaflags,accountcode,uniqueid"],
        &[CDR_TABLE],
    ],
    patterns: &[
        ("uniqueid", is_asterisk_id),
        ("linkedid", is_asterisk_id),
        ("channel", |cell| cell.contains('/')),
    ],
    ..ASTERISK_MASTER
};

fn is_asterisk_id(cell: &str) -> bool {
    unix_time_in_id(cell).is_some()
}

/// The first 10 columns of the templates `example`, `snom` and `linksys` in FreeSWITCH's
/// `cdr_csv.conf.xml`.
const MOD_CDR_CSV: &str = "calleridname,calleridnumber,destinationnumber,context,startstamp,\
                           answerstamp,endstamp,duration,billsec,hangupcause";

/// The first order is that of the template `opencdrrate`, which has no start time. It must precede the
/// others, because a number of 10 or 13 digits in its fifth column would pass for a Unix time.
const FREESWITCH: Format = Format {
    name: "FreeSWITCH Master.csv",
    signature: &["calleridnumber", "destinationnumber", "billsec"],
    orders: &[
        &["uuid,signalbond,direction,ani,destinationnumber,answerstamp,endstamp,billsec"],
        &[MOD_CDR_CSV, "uuid,bleguuid"],
        &[MOD_CDR_CSV],
    ],
    patterns: &[
        ("direction", |cell| matches!(cell, "inbound" | "outbound")),
        // A dialplan may have a destination called `inbound`.
        ("destinationnumber", |cell| !ParsedDate::parse(cell).is_some_and(ParsedDate::has_time)),
    ],
    mapping: include_str!("systems/freeswitch.toml"),
    ..UNKNOWN_TABLE
};

const FUSIONPBX: Format = Format::with_header(
    "FusionPBX CDR export",
    &["xmlcdruuid"],
    include_str!("systems/fusionpbx.toml"),
);

const FUSIONPBX_FAX_LOG: Format = Format {
    name: "FusionPBX fax log",
    signature: &["faxsuccess", "faxfile", "faxuri"],
    mapping: include_str!("systems/fusionpbx-fax-log.toml"),
    ..UNKNOWN_TABLE
};

const RINGCENTRAL: Format = Format {
    name: "RingCentral call log",
    signature: &["type", "direction", "action", "actionresult"],
    mapping: include_str!("systems/ringcentral.toml"),
    ..UNKNOWN_TABLE
};

const CISCO: Format = Format {
    name: "Cisco CDR file",
    signature: &["datetimeorigination"],
    mapping: include_str!("systems/cisco.toml"),
    ..UNKNOWN_TABLE
};

/// The administrator chooses the fields. A log without a header must start with the default ones.
const THREE_CX_CDR: Format = Format {
    name: "3CX CDR log",
    signature: &["timestart", "fromno", "tono"],
    orders: &[
        &["historyid,callid,duration,timestart,timeanswered,timeend,reasonterminated,fromno,tono,\
             fromdn,todn,dialno,reasonchanged,finalnumber,finaldn,billcode,billrate,billcost,\
             billname,chain,fromtype,totype,finaltype,fromdispname,todispname,finaldispname"],
        &["historyid,callid,duration,timestart,timeanswered,timeend,reasonterminated,fromno,tono,\
             fromdn,todn,dialno,reasonchanged,finalnumber"],
        &["historyid,callid,duration,timestart,timeanswered,timeend,reasonterminated,fromno,tono"],
    ],
    patterns: &[
        ("historyid", |cell| cell.starts_with("Call ")),
        ("chain", |cell| cell.starts_with("Chain")),
        // Some sites have `missed-queue-calls` here, which is empty or lists extensions.
        ("fromtype", |cell| cell.starts_with(char::is_alphabetic)),
    ],
    mapping: include_str!("systems/3cx-cdr.toml"),
    ..UNKNOWN_TABLE
};

const THREE_CX_REPORT: Format = Format {
    name: "3CX call report",
    signature: &["calltime", "status", "ringing", "talking"],
    mapping: include_str!("systems/3cx-report.toml"),
    ..UNKNOWN_TABLE
};

const AVAYA: Format = Format {
    name: "Avaya IP Office SMDR",
    signature: &["callstart", "connectedtime", "isinternal", "callid"],
    orders: &[&[
        "callstart,connectedtime,ringtime,caller,direction,callednumber,diallednumber,account,\
         isinternal,callid,continuation,party1device,party1name,party2device,party2name,holdtime,\
         parktime",
    ]],
    patterns: &[
        ("direction", |cell| matches!(cell, "I" | "O")),
        ("continuation", |cell| matches!(cell, "0" | "1")),
    ],
    mapping: include_str!("systems/avaya.toml"),
    ..UNKNOWN_TABLE
};

const AVAYA_DELTA_SERVER: Format = Format {
    signature: &["callstart", "callduration", "isinternal", "continuation"],
    orders: &[],
    ..AVAYA
};

/// Returns the start of each column, if `row` is 80-character SMDR of a Panasonic PBX. The Feature Guide's
/// pattern B has its duration earlier than pattern A, and no time of ringing.
pub(crate) fn panasonic_column_starts(row: &str) -> [usize; 9] {
    let is_pattern_b = row.chars().nth(52) == Some('\'');
    if is_pattern_b {
        [0, 9, 17, 23, 26, 46, 47, 56, 77]
    } else {
        [0, 9, 17, 23, 26, 52, 57, 66, 77]
    }
}

const PANASONIC: Format = Format {
    name: "Panasonic SMDR",
    signature: &["date", "time", "ext", "co", "duration"],
    orders: &[&["date,time,ext,co,dialnumber,ring,duration,acccode,cd"]],
    patterns: &[("duration", |cell| cell.contains('\''))],
    mapping: include_str!("systems/panasonic.toml"),
    ..UNKNOWN_TABLE
};

const FRITZ_BOX: Format = Format {
    name: "FRITZ!Box call list",
    signature: &["typ", "datum", "nebenstelle", "dauer"],
    some_row: Some(|row| matches!(&*row[0], "1" | "2" | "3" | "4")),
    mapping: include_str!("systems/fritz-box.toml"),
    ..UNKNOWN_TABLE
};

/// Older firmware has type 3 for outgoing calls. A rejected call would have no duration.
const OLD_FRITZ_BOX: Format = Format {
    some_row: Some(is_old_outgoing_call),
    mapping: include_str!("systems/fritz-box-old.toml"),
    ..FRITZ_BOX
};

fn is_old_outgoing_call(row: &[String]) -> bool {
    row[0] == "3" && row.last().is_some_and(|cell| cell.contains(':') && cell != "0:00")
}

/// Any table may have these headings, so the cells must fit too.
const ENGLISH_FRITZ_BOX: Format = Format {
    signature: &["type", "date", "extension", "duration"],
    some_row: Some(has_fritz_box_shape),
    ..FRITZ_BOX
};

fn has_fritz_box_shape(row: &[String]) -> bool {
    matches!(&*row[0], "1" | "2" | "3" | "4")
        && row[1].contains('.')
        && row.last().is_some_and(|cell| cell.contains(':'))
}

/// Some English lists keep the German heading of the first column.
const ENGLISH_FRITZ_BOX_SIGNATURE: &[&str] = &["typ", "date", "extension", "duration"];
