//! The layouts of the call detail records that well-known systems write, each with its source.
//! Column names are in lower case, without spaces and punctuation.

use crate::call_logs::call::Direction::{self, Incoming, Outgoing};
use crate::call_logs::detection::columns::CallField::{
    self, Answer, CallId, Callee, CalleeChannel, CalleeName, CalleeType, Caller, CallerChannel,
    CallerName, CallerType, Condition, Context, DialString, DialledUri, Did, Duration, End,
    FinalCallee, Folder, HoldTime, Internal, Job, Kind, Label, LinkedId, LocalNumber, Modem, Pages,
    Reason, RemoteNumber, Result, RingTime, Start, Submitted, TalkTime, TimedFrom, TotalPages,
};
use crate::call_logs::input::duration_unit::DurationUnit;
use crate::call_logs::input::results::CallStatus;

/// The relation between rows and calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LegRule {
    /// Each row is a call.
    None,
    /// A call may have several rows, each with the start of its own leg.
    Timed,
    /// The legs of a call follow each other, but all have the start of the first.
    Consecutive,
    /// A row without a call type is a leg of the call above it, whose row covers the whole call.
    Untyped,
}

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
    /// The field that each column holds. If a field can have only one column, the first one listed
    /// that the table has is used.
    pub(crate) columns: &'static [(&'static str, CallField)],
    pub(crate) legs: LegRule,
    /// The codes in the direction column. If there are none, the column has words.
    pub(crate) directions: &'static [(&'static str, Direction)],
    /// Result words that are special to this system.
    pub(crate) results: &'static [(&'static str, CallStatus)],
    /// The unit of durations, if the headings do not give it.
    pub(crate) unit: Option<DurationUnit>,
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
    columns: &[],
    legs: LegRule::Timed,
    directions: &[],
    results: &[],
    unit: None,
    is_interpreted: false,
};

impl Format {
    /// Returns whether no system's conventions are known to apply.
    pub(crate) fn is_unknown(&self) -> bool {
        self.name == UNKNOWN_TABLE.name
    }
}

/// The known formats. The first one that matches is used.
pub(crate) static FORMATS: [Format; 19] = [
    CALL_LIST,
    ASTERISK_MASTER,
    ASTERISK_TABLE,
    Format { name: "FusionPBX CDR export", signature: &["xmlcdruuid"], orders: &[], ..FREESWITCH },
    FUSIONPBX_FAX_LOG,
    // The table `v_fax_files` leaves many columns empty, so its cells decide which ones are used.
    Format { name: "FusionPBX fax list", signature: &["faxfileuuid"], ..UNKNOWN_TABLE },
    FREESWITCH,
    CISCO,
    THREE_CX_CDR,
    THREE_CX_REPORT,
    RINGCENTRAL,
    AVAYA,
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

/// The list that `export` writes.
const CALL_LIST: Format = Format {
    name: "faxsim call list",
    signature: &["start", "timedfrom", "direction", "kind", "file", "line"],
    columns: &[
        ("start", Start),
        ("duration", Duration),
        ("timedfrom", TimedFrom),
        ("direction", CallField::Direction),
        ("caller", Caller),
        ("callee", Callee),
        ("kind", Kind),
        ("result", Result),
        ("pages", Pages),
        ("allpages", TotalPages),
        ("submitted", Submitted),
        ("job", Job),
        ("modem", Modem),
    ],
    legs: LegRule::None,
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

/// Asterisk writes a row for each pair of channels in a call. The rows share a `linkedid`, and
/// those with the same first channel share a `uniqueid` ("Asterisk 12 CDR Specification"). The
/// options `loguniqueid`, `loguserfield` and `newcdrcolumns` in `cdr.conf` append columns.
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
    columns: &[
        ("calldate", Start),
        ("start", Start),
        ("answer", Answer),
        ("end", End),
        ("duration", Duration),
        ("billsec", TalkTime),
        ("src", Caller),
        ("dst", Callee),
        ("did", Did),
        ("disposition", Result),
        ("hangupcause", Result),
        ("lastapp", Kind),
        ("clid", CallerName),
        ("lastdata", Label),
        ("accountcode", Label),
        ("dcontext", Context),
        ("channel", CallerChannel),
        ("dstchannel", CalleeChannel),
        ("uniqueid", CallId),
        ("linkedid", LinkedId),
    ],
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

/// An identifier is the Unix time, a dot and a counter, optionally after the system's name.
fn is_asterisk_id(cell: &str) -> bool {
    let parts = cell.rsplit('-').next().and_then(|id| id.split_once('.'));
    parts.is_some_and(|(time, counter)| {
        time.parse::<u64>().is_ok() && counter.parse::<u64>().is_ok()
    })
}

/// The first 10 columns of the templates `example`, `snom` and `linksys` in FreeSWITCH's
/// `cdr_csv.conf.xml`.
const MOD_CDR_CSV: &str = "calleridname,calleridnumber,destinationnumber,context,startstamp,\
                           answerstamp,endstamp,duration,billsec,hangupcause";

/// With `legs` set to `ab`, FreeSWITCH writes a row for each end of a call. The last order is that
/// of the template `opencdrrate`, which has no start time. FusionPBX uses the same names.
const FREESWITCH: Format = Format {
    name: "FreeSWITCH Master.csv",
    signature: &["calleridnumber", "destinationnumber", "billsec"],
    orders: &[
        &[MOD_CDR_CSV, "uuid,bleguuid"],
        &[MOD_CDR_CSV],
        &["uuid,signalbond,direction,ani,destinationnumber,answerstamp,endstamp,billsec"],
    ],
    patterns: &[("direction", |cell| matches!(cell, "inbound" | "outbound"))],
    columns: &[
        ("startstamp", Start),
        ("startepoch", Start),
        ("answerstamp", Answer),
        ("answerepoch", Answer),
        ("endstamp", End),
        ("endepoch", End),
        ("duration", Duration),
        ("billsec", TalkTime),
        ("calleridnumber", Caller),
        ("ani", Caller),
        ("destinationnumber", Callee),
        ("direction", CallField::Direction),
        ("hangupcause", Result),
        ("faxsuccess", Result),
        ("faxresulttext", Result),
        ("lastapp", Kind),
        ("context", Context),
        ("calleridname", CallerName),
        ("accountcode", Label),
        ("uuid", CallId),
        ("xmlcdruuid", CallId),
        ("bleguuid", LinkedId),
        ("signalbond", LinkedId),
        ("bridgeuuid", LinkedId),
    ],
    ..UNKNOWN_TABLE
};

/// FusionPBX's table `v_fax_logs`, which its scripts `hangup_rx.lua` and `hangup_tx.lua` write at the
/// end of a call. Only the latter gives a dial string, and a duration from the answer.
const FUSIONPBX_FAX_LOG: Format = Format {
    name: "FusionPBX fax log",
    signature: &["faxsuccess", "faxfile", "faxuri"],
    columns: &[
        ("faxdate", End),
        ("faxepoch", End),
        ("faxduration", TalkTime),
        ("faxuri", DialledUri),
        ("faxfile", Folder),
        ("faxlocalstationid", LocalNumber),
        ("faxsuccess", Result),
        ("faxresulttext", Result),
        ("faxdocumenttransferredpages", Pages),
        ("faxdocumenttotalpages", TotalPages),
    ],
    legs: LegRule::None,
    ..UNKNOWN_TABLE
};

/// The call log that RingCentral's portal exports. Its detailed view lists the legs below a call.
const RINGCENTRAL: Format = Format {
    name: "RingCentral call log",
    signature: &["type", "direction", "action", "actionresult"],
    columns: &[
        ("date", Start),
        ("duration", Duration),
        ("length", Duration),
        ("from", Caller),
        ("to", Callee),
        ("phonenumber", RemoteNumber),
        ("direction", CallField::Direction),
        ("type", Kind),
        ("actionresult", Result),
    ],
    legs: LegRule::Untyped,
    ..UNKNOWN_TABLE
};

/// Cisco Unified Communications Manager, "CDR Field Descriptions" in the Call Detail Records
/// Administration Guide. The two parts of the global call ID together identify a call.
const CISCO: Format = Format {
    name: "Cisco CDR file",
    signature: &["datetimeorigination"],
    columns: &[
        ("datetimeorigination", Start),
        ("datetimeconnect", Answer),
        ("datetimedisconnect", End),
        ("duration", Duration),
        ("callingpartynumber", Caller),
        ("originalcalledpartynumber", Callee),
        ("finalcalledpartynumber", Callee),
        ("origcausevalue", Result),
        ("destcausevalue", Result),
        ("origdevicename", CallerType),
        ("destdevicename", CalleeType),
        ("globalcallidcallmanagerid", CallId),
        ("globalcallidcallid", CallId),
    ],
    ..UNKNOWN_TABLE
};

/// 3CX's `cdr.log`, from "Call Data Records (CDR)" in its manual. The administrator chooses the
/// fields; a log without a header must start with the default ones.
const THREE_CX_CDR: Format = Format {
    name: "3CX CDR log",
    signature: &["timestart", "fromno", "tono"],
    orders: &[
        &["historyid,callid,duration,timestart,timeanswered,timeend,reasonterminated,fromno,tono,\
             fromdn,todn,dialno,reasonchanged,finalnumber"],
        &["historyid,callid,duration,timestart,timeanswered,timeend,reasonterminated,fromno,tono"],
    ],
    patterns: &[("historyid", |cell| cell.starts_with("Call "))],
    columns: &[
        ("timestart", Start),
        ("timeanswered", Answer),
        ("timeend", End),
        ("duration", TalkTime),
        ("fromno", Caller),
        ("tono", Callee),
        ("finalnumber", FinalCallee),
        ("reasonterminated", Reason),
        ("fromtype", CallerType),
        ("totype", CalleeType),
        ("fromdispname", CallerName),
        ("todispname", CalleeName),
        ("finaldispname", CalleeName),
        ("historyid", CallId),
    ],
    ..UNKNOWN_TABLE
};

/// 3CX's reports "Call Log" and "Inbound Calls", as its admin console exports them.
const THREE_CX_REPORT: Format = Format {
    name: "3CX call report",
    signature: &["calltime", "status", "ringing", "talking"],
    columns: &[
        ("calltime", Start),
        ("ringing", RingTime),
        ("talking", TalkTime),
        ("totalduration", Duration),
        ("from", Caller),
        ("callerid", Caller),
        ("to", Callee),
        ("destination", Callee),
        ("did", Did),
        ("direction", CallField::Direction),
        ("status", Result),
        ("reason", Reason),
        ("callid", CallId),
    ],
    results: &[("waiting", CallStatus::NotReached), ("redirected", CallStatus::NotReached)],
    ..UNKNOWN_TABLE
};

/// Avaya IP Office, "SMDR Fields" in its manual. The connected time excludes ringing, and the time
/// on hold or parked.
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
    columns: &[
        ("callstart", Start),
        ("connectedtime", TalkTime),
        ("ringtime", RingTime),
        ("holdtime", HoldTime),
        ("parktime", HoldTime),
        ("caller", Caller),
        ("callednumber", Callee),
        ("diallednumber", Did),
        ("dialednumber", Did),
        ("direction", CallField::Direction),
        ("isinternal", Internal),
        ("party1name", Label),
        ("party2name", Label),
        ("callid", CallId),
    ],
    legs: LegRule::Consecutive,
    ..UNKNOWN_TABLE
};

/// The start of each column in the 80-character SMDR of a Panasonic PBX.
pub(crate) const PANASONIC_COLUMN_STARTS: [usize; 9] = [0, 9, 17, 23, 26, 52, 57, 66, 77];

/// Panasonic KX-TD and KX-TDA, "Station Message Detail Recording" in the Feature Guide. The time is
/// that of the call's end.
const PANASONIC: Format = Format {
    name: "Panasonic SMDR",
    signature: &["date", "time", "ext", "co", "duration"],
    orders: &[&["date,time,ext,co,dialnumber,ring,duration,acccode,cd"]],
    patterns: &[("duration", |cell| cell.contains('\''))],
    columns: &[
        ("date", End),
        ("ring", RingTime),
        ("duration", TalkTime),
        ("ext", LocalNumber),
        ("dialnumber", DialString),
        ("dial", DialString),
        ("cd", Condition),
    ],
    legs: LegRule::None,
    ..UNKNOWN_TABLE
};

/// The call list that a FRITZ!Box exports. Durations are hours and minutes, rounded up (AVM's
/// TR-064 specification `X_AVM-DE_OnTel`). Type 2 is a missed call, and type 3 a rejected one.
const FRITZ_BOX: Format = Format {
    name: "FRITZ!Box call list",
    signature: &["typ", "datum", "nebenstelle", "dauer"],
    some_row: Some(|row| matches!(&*row[0], "1" | "2" | "3" | "4")),
    columns: &[
        ("datum", Start),
        ("date", Start),
        ("dauer", Duration),
        ("duration", Duration),
        ("eigenerufnummer", LocalNumber),
        ("outgoingcallerid", LocalNumber),
        ("rufnummer", RemoteNumber),
        ("number", RemoteNumber),
        // If both numbers have this heading, the remote one comes first.
        ("telephonenumber", RemoteNumber),
        ("telephonenumber", LocalNumber),
        ("localnumber", LocalNumber),
        ("typ", CallField::Direction),
        ("type", CallField::Direction),
        ("nebenstelle", Kind),
        ("extension", Kind),
    ],
    legs: LegRule::None,
    directions: &[("1", Incoming), ("2", Incoming), ("3", Incoming), ("4", Outgoing)],
    unit: Some(DurationUnit::MinutesRoundedUp),
    ..UNKNOWN_TABLE
};

/// Older firmware has type 3 for outgoing calls. A rejected call would have no duration.
const OLD_FRITZ_BOX: Format = Format {
    some_row: Some(is_old_outgoing_call),
    directions: &[("1", Incoming), ("2", Incoming), ("3", Outgoing)],
    ..FRITZ_BOX
};

fn is_old_outgoing_call(row: &[String]) -> bool {
    row[0] == "3" && row.last().is_some_and(|it| it.contains(':') && it != "0:00")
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
        && row.last().is_some_and(|it| it.contains(':'))
}

/// Some English lists keep the German heading of the first column.
const ENGLISH_FRITZ_BOX_SIGNATURE: &[&str] = &["typ", "date", "extension", "duration"];
