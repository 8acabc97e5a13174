//! Writes a known call as each system does, with the documented fields that faxsim does not use.

use serde_json::{Map, Value, json};

use super::sites::KnownCall;
use super::*;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    Headed,
    Headless,
    Json,
    Lines,
}

/// The facts that a system's rows state about their calls.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Facts {
    /// The system has only faxes, and gives their direction.
    OnlyFaxes,
    DirectionAndKind,
    Direction,
    Nothing,
}

pub(super) struct System {
    /// The name under which it is recognised. There are two if each direction has its own list.
    pub(super) names: &'static [&'static str],
    pub(super) facts: Facts,
    shape: Shape,
    /// Returns the cells, as `name=value|name=value`.
    write: fn(&KnownCall) -> String,
}

pub(super) fn all() -> Vec<System> {
    use Facts::{Direction, DirectionAndKind, Nothing, OnlyFaxes};
    use Shape::{Headed, Headless, Json, Lines};
    let system =
        |names: &'static [&'static str], facts, shape, write| System { names, facts, shape, write };
    vec![
        system(&["faxsim call list"], DirectionAndKind, Headed, call_list),
        system(&["Asterisk Master.csv"], DirectionAndKind, Headless, asterisk_master),
        system(&["Asterisk CDR table"], DirectionAndKind, Headed, asterisk_table),
        system(&["FreeSWITCH Master.csv"], Direction, Headless, freeswitch),
        system(&["FusionPBX CDR export"], DirectionAndKind, Headed, fusionpbx_calls),
        system(&["FusionPBX fax log"], OnlyFaxes, Headed, fusionpbx_log),
        system(&["FusionPBX fax list"], OnlyFaxes, Headed, fusionpbx_list),
        system(&["Cisco CDR file"], DirectionAndKind, Headed, cisco),
        system(&["Cisco CDR file"], Nothing, Headed, |call| {
            cisco(call).replace("PSTN_Trunk", "SIP_2").replace("Fax_Server", "SIP_1")
        }),
        system(&["3CX CDR log"], DirectionAndKind, Headed, three_cx_log),
        system(&["3CX call report"], DirectionAndKind, Headed, three_cx_report),
        system(&["Avaya IP Office SMDR"], DirectionAndKind, Headless, avaya),
        system(&["Panasonic SMDR"], Direction, Lines, panasonic),
        system(&["FRITZ!Box call list"], DirectionAndKind, Headed, fritz_box),
        system(&["FRITZ!Box call list"], DirectionAndKind, Headed, |call| {
            fritz_box(call).replace("Typ=4", "Typ=3")
        }),
        system(&["RingCentral call log"], DirectionAndKind, Headed, ringcentral),
        system(&["RingCentral API call log"], DirectionAndKind, Json, ringcentral_api),
        system(&["InterFAX inbound list", "InterFAX outbound list"], OnlyFaxes, Json, interfax),
        system(&["SRFax inbox", "SRFax outbox"], OnlyFaxes, Json, srfax),
        system(&["Sinch fax list"], OnlyFaxes, Json, sinch),
        system(&["Telnyx fax list"], OnlyFaxes, Json, telnyx),
        system(&["Phaxio fax list"], OnlyFaxes, Json, phaxio),
        system(&["SignalWire fax list"], OnlyFaxes, Json, signalwire),
        system(&["CDR table"], Nothing, Headed, plain_table),
    ]
}

impl System {
    pub(super) fn file(&self, calls: &[&KnownCall]) -> String {
        let mut lines = Vec::new();
        let mut objects = Vec::new();
        for row in calls.iter().map(|call| (self.write)(call)) {
            let (names, texts): (Vec<_>, Vec<_>) =
                row.split('|').map(|cell| cell.split_once('=').unwrap_or((cell, ""))).unzip();
            match self.shape {
                Shape::Lines => lines.push(row.clone()),
                Shape::Json => objects.push(to_object(&names, &texts)),
                Shape::Headed | Shape::Headless => {
                    if lines.is_empty() && self.shape == Shape::Headed {
                        lines.push(names.join(","));
                    }
                    lines.push(format!("\"{}\"", texts.join("\",\"")));
                }
            }
        }
        if self.shape == Shape::Json {
            json!({ "data": objects }).to_string()
        } else {
            lines.join("\n") + "\n"
        }
    }
}

/// A cell that is valid JSON keeps its type.
fn to_object(names: &[&str], texts: &[&str]) -> Map<String, Value> {
    let values = texts.iter().map(|cell| serde_json::from_str(cell).unwrap_or(json!(cell)));
    names.iter().map(ToString::to_string).zip(values).collect()
}

fn clock(seconds: u64) -> String {
    format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

fn unix(date: Date) -> u64 {
    date.since(Date::from_ymd(1970, 1, 1).unwrap()).as_nanos() / 1_000_000_000
}

fn zulu(date: Date) -> String {
    date.format("%Y-%m-%dT%H:%M:%SZ")
}

fn call_list(call: &KnownCall) -> String {
    let KnownCall { id, length, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    let direction = call.way("incoming", "outgoing");
    let kind = call.kind("fax", "voice");
    let result = call.result("completed", "busy");
    format!(
        "start={start}|duration={length}|timed-from=start|direction={direction}|caller={from}|\
         callee={to}|kind={kind}|result={result}|job|modem|file=a|line={id}"
    )
}

/// Returns the context, and the cells from the channel to the application's data. A third of the
/// numbers use Asterisk's own fax applications, and the others modems.
fn asterisk_route(call: &KnownCall) -> (&'static str, String) {
    let trunk = format!("PJSIP/acme-{:08x}", call.id);
    if call.is_fax && call.own.is_multiple_of(3) && call.talk > 0 {
        let application = call.way("ReceiveFAX", "SendFAX");
        return (
            "from-trunk",
            format!("channel={trunk}|dstchannel|lastapp={application}|lastdata=1.tif"),
        );
    }
    let device =
        call.kind(format!("IAX2/iaxmodem{}", call.id % 8), format!("PJSIP/{}", call.extension));
    let [from, to] = call.ends(format!("{device}-{}", call.id), trunk);
    (
        call.way("from-trunk", "from-internal"),
        format!("channel={from}|dstchannel={to}|lastapp=Dial|lastdata"),
    )
}

fn asterisk_master(call: &KnownCall) -> String {
    let KnownCall { id, talk, length, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    let answer = call.answer().map_or_default(iso);
    let end = iso(call.end());
    let epoch = unix(call.start);
    let result = call.result("ANSWERED", "BUSY");
    let (context, route) = asterisk_route(call);
    format!(
        "accountcode|src={from}|dst={to}|dcontext={context}|clid=<{from}>|{route}|\
         start={start}|answer={answer}|end={end}|duration={length}|billsec={talk}|\
         disposition={result}|amaflags=DOCUMENTATION|uniqueid={epoch}.{id}|userfield|\
         peeraccount|linkedid={epoch}.{id}|sequence={id}"
    )
}

fn asterisk_table(call: &KnownCall) -> String {
    let KnownCall { id, talk, length, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    let epoch = unix(call.start);
    let result = call.result("ANSWERED", "BUSY");
    let did = call.way(call.own.to_string(), String::new());
    let (context, route) = asterisk_route(call);
    format!(
        "calldate={start}|clid=<{from}>|src={from}|dst={to}|dcontext={context}|{route}|\
         duration={length}|billsec={talk}|disposition={result}|amaflags=3|accountcode|\
         uniqueid={epoch}.{id}|userfield|did={did}|recordingfile|cnum={from}|cnam|\
         outbound_cnum|outbound_cnam|dst_cnam|linkedid={epoch}.{id}|peeraccount|sequence={id}"
    )
}

fn freeswitch(call: &KnownCall) -> String {
    let KnownCall { id, talk, length, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    let answer = call.answer().map_or_default(iso);
    let end = iso(call.end());
    let context = call.way("public", "default");
    let result = call.result("NORMAL_CLEARING", "USER_BUSY");
    format!(
        "caller_id_name|caller_id_number={from}|destination_number={to}|context={context}|\
         start_stamp={start}|answer_stamp={answer}|end_stamp={end}|duration={length}|\
         billsec={talk}|hangup_cause={result}|uuid=a-{id}|bleg_uuid|accountcode|\
         read_codec=PCMA|write_codec=PCMA"
    )
}

fn fusionpbx_calls(call: &KnownCall) -> String {
    let KnownCall { id, talk, length, .. } = *call;
    let epoch = unix(call.start);
    let direction = call.way("inbound", "outbound");
    let cells = freeswitch(call);
    let application = call.kind(call.way("rxfax", "txfax"), "bridge");
    format!(
        "xml_cdr_uuid=a-{id}|domain_name=pbx.example|direction={direction}|{cells}|\
         start_epoch={epoch}|mduration={length}000|billmsec={talk}000|last_app={application}|\
         last_arg|pdd_ms=900|waitsec=5|leg=a|hangup_cause_q850=16|\
         sip_hangup_disposition=recv_bye"
    )
}

fn fusionpbx_log(call: &KnownCall) -> String {
    let KnownCall { id, own, talk, pages, .. } = *call;
    let end = iso(call.end());
    let epoch = unix(call.start);
    let success = call.result("1", "0");
    let result = call.result("OK", "USER_BUSY");
    let folder = call.way("inbox", "temp");
    let uri = call.way(String::new(), format!("sofia/gateway/a/{}", call.remote));
    format!(
        "fax_log_uuid=a-{id}|fax_uuid=b|fax_success={success}|fax_result_code=0|\
         fax_result_text={result}|fax_file=fax/700/{folder}/{id}.tif|fax_ecm_used=on|\
         fax_local_station_id={own}|fax_document_transferred_pages={pages}|\
         fax_document_total_pages={pages}|fax_image_resolution=8031x7700|fax_image_size=40000|\
         fax_bad_rows=0|fax_transfer_rate=14400|fax_uri={uri}|fax_duration={talk}|\
         fax_date={end}|fax_epoch={epoch}"
    )
}

fn fusionpbx_list(call: &KnownCall) -> String {
    let KnownCall { id, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    let epoch = unix(call.start);
    let mode = call.way("rx", "tx");
    format!(
        "fax_file_uuid=a-{id}|fax_uuid=b|fax_mode={mode}|fax_destination={to}|\
         fax_file_type=tif|fax_file_path={id}.tif|fax_caller_id_name|\
         fax_caller_id_number={from}|fax_date={start}|fax_epoch={epoch}|fax_base64"
    )
}

/// Cisco's unused fields that exist with the prefixes `orig` and `dest`, and its other ones.
const CISCO_PAIRS: &str = "\
    NodeId Span IpAddr Cause_location PrecedenceLevel MediaTransportAddress_IP \
    MediaTransportAddress_Port MediaCap_payloadCapability MediaCap_maxFramesPerPacket \
    MediaCap_g723BitRate MediaCap_Bandwidth VideoCap_Codec VideoCap_Bandwidth \
    VideoCap_Resolution VideoTransportAddress_IP VideoTransportAddress_Port RSVPAudioStat \
    RSVPVideoStat CallTerminationOnBehalfOf ConversationId DTMFMethod Ipv4v6Addr \
    VideoCap_Codec_Channel2 VideoCap_Bandwidth_Channel2 VideoCap_Resolution_Channel2 \
    VideoTransportAddress_IP_Channel2 VideoTransportAddress_Port_Channel2 \
    VideoChannel_Role_Channel2 MobileDeviceName MobileCallDuration";
const CISCO_OTHERS: &str = "\
    origLegCallIdentifier destLegIdentifier callingPartyUnicodeLoginUserID \
    finalCalledPartyUnicodeLoginUserID lastRedirectDn pkid originalCalledPartyNumberPartition \
    callingPartyNumberPartition finalCalledPartyNumberPartition lastRedirectDnPartition \
    origCalledPartyRedirectOnBehalfOf lastRedirectRedirectOnBehalfOf \
    origCalledPartyRedirectReason lastRedirectRedirectReason globalCallId_ClusterID \
    joinOnBehalfOf comment authCodeDescription authorizationLevel clientMatterCode \
    callSecuredStatus authorizationCodeValue outpulsedCallingPartyNumber \
    outpulsedCalledPartyNumber IncomingProtocolID IncomingProtocolCallRef OutgoingProtocolID \
    OutgoingProtocolCallRef currentRoutingReason origRoutingReason lastRedirectingRoutingReason \
    huntPilotPartition huntPilotDN calledPartyPatternUsage IncomingICID IncomingOrigIOI \
    IncomingTermIOI OutgoingICID OutgoingOrigIOI OutgoingTermIOI \
    outpulsedOriginalCalledPartyNumber outpulsedLastRedirectingNumber wasCallQueued \
    totalWaitTimeInQueue callingPartyNumber_uri originalCalledPartyNumber_uri \
    finalCalledPartyNumber_uri lastRedirectDn_uri mobileCallingPartyNumber \
    finalMobileCalledPartyNumber mobileCallType originalCalledPartyPattern \
    finalCalledPartyPattern lastRedirectingPartyPattern huntPilotPattern";

fn cisco(call: &KnownCall) -> String {
    let KnownCall { id, talk, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let answer = call.answer().map_or(0, unix);
    let end = unix(call.end());
    let epoch = unix(call.start);
    let result = call.result("16", "17");
    let orig = CISCO_PAIRS.replace(' ', "=1|orig");
    let dest = CISCO_PAIRS.replace(' ', "=1|dest");
    let others = CISCO_OTHERS.replace(' ', "=1|");
    let device = call.kind("Fax_Server".to_owned(), format!("SEP{:012}", call.own));
    let [source, target] = call.ends(&*device, "PSTN_Trunk");
    format!(
        "cdrRecordType=1|globalCallID_callManagerId=1|globalCallID_callId={id}|\
         dateTimeOrigination={epoch}|orig{orig}=1|dest{dest}=1|callingPartyNumber={from}|\
         origCause_value=0|originalCalledPartyNumber={to}|finalCalledPartyNumber={to}|\
         destCause_value={result}|dateTimeConnect={answer}|dateTimeDisconnect={end}|\
         duration={talk}|origDeviceName={source}|destDeviceName={target}|{others}=1"
    )
}

fn three_cx_log(call: &KnownCall) -> String {
    let KnownCall { id, extension, remote, .. } = *call;
    let start = iso(call.start);
    let answer = call.answer().map_or_default(iso);
    let end = iso(call.end());
    let talking = clock(call.talk);
    let result = call.result("TerminatedBySrc", "Failed_Busy");
    let [from, to] = call.ends(format!("Ext.{extension}"), remote.to_string());
    let [from_type, to_type] = call.ends("Extension", "Line");
    let [from_name, to_name] = call.ends(call.kind("Fax", "Ann Roe"), "");
    format!(
        "historyid=Call {id}|callid=0_{id}|duration={talking}|time-start={start}|\
         time-answered={answer}|time-end={end}|reason-terminated={result}|from-no={from}|\
         to-no={to}|from-dn=10000|to-dn=10000|dial-no={remote}|reason-changed|final-number|\
         final-dn|bill-code|bill-rate=1|bill-cost=1|bill-name|chain=Chain: {from};{to};|\
         from-type={from_type}|to-type={to_type}|final-type|from-dispname={from_name}|\
         to-dispname={to_name}|final-dispname|missed-queue-calls"
    )
}

fn three_cx_report(call: &KnownCall) -> String {
    let KnownCall { id, extension, .. } = *call;
    let start = iso(call.start);
    let name = call.kind("Fax", "Ann Roe");
    let direction = call.way("inbound", "outbound");
    let talking = clock(call.talk);
    let result = call.result("Answered", "Unanswered");
    let [from, to] = call.ends(format!("{name} ({extension})"), call.remote.to_string());
    format!(
        "Call Time={start}|Call ID=a-{id}|From={from}|To={to}|Direction={direction}|\
         Status={result}|Ringing=00:00:05|Talking={talking}|Cost=0.00|\
         Call Activity Details=Ended by {from}"
    )
}

fn avaya(call: &KnownCall) -> String {
    let KnownCall { id, extension, .. } = *call;
    let start = iso(call.start);
    let talking = clock(call.talk);
    let direction = call.way("I", "O");
    let name = call.kind("Fax", "Ann Roe");
    let dialled = call.way(call.own, call.remote);
    let [from, to] = call.ends(extension, call.remote);
    format!(
        "Call Start={start}|Connected Time={talking}|Ring Time=5|Caller={from}|\
         Direction={direction}|Called Number={to}|Dialled Number={dialled}|Account|\
         Is Internal=0|Call ID={id}|Continuation=0|Party1Device=E{extension}|\
         Party1Name={name}|Party2Device=T9001|Party2Name=Line 1.1|Hold Time=0|Park Time=0|\
         AuthValid|AuthCode|User Charged|Call Charge|Currency|Amount at Last User Change|\
         Call Units|Units at Last User Change|Cost per Unit|Mark Up|External Targeting Cause|\
         External Targeter Id|External Targeted Number"
    )
}

fn panasonic(call: &KnownCall) -> String {
    let KnownCall { extension, .. } = *call;
    let end = call.end().format("%m/%d/%y %I:%M%p");
    let number = format!("{}{}", call.way("<I>", ""), call.remote);
    let ring = call.way("0'05", "");
    let talking = (Date::MONDAY + Span::from_secs(call.talk)).format("%H:%M'%S");
    let result = call.result("", "NA");
    format!("{end}  {extension} 01 {number:26}{ring:4} {talking:20}{result}")
}

fn fritz_box(call: &KnownCall) -> String {
    let KnownCall { own, remote, .. } = *call;
    let start = call.start.format("%d.%m.%y %H:%M");
    let code = call.way("1", "4");
    let name = call.kind("Fax", "Ann Roe");
    let hours = call.talk.div_ceil(60) / 60;
    let minutes = call.talk.div_ceil(60) % 60;
    format!(
        "Typ={code}|Datum={start}|Name|Rufnummer=0{remote}|Landes-/Ortsnetzbereich|\
         Nebenstelle={name}|Eigene Rufnummer=Internet: {own}|Dauer={hours}:{minutes:02}"
    )
}

fn ringcentral(call: &KnownCall) -> String {
    let KnownCall { extension, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = call.start.format("%a %m/%d/%Y|Time=%-I:%M %p");
    let talking = clock(call.talk);
    let kind = call.kind("Fax", "Voice");
    let direction = call.way("Inbound", "Outbound");
    let result = call.result(call.kind(call.way("Received", "Sent"), "Call connected"), "Busy");
    format!(
        "Type={kind}|Direction={direction}|From={from}|To={to}|Extension={extension} - Office|\
         Forwarded To|Name|Date={start}|Action=Phone Call|Action Result={result}|\
         Result Description|Duration={talking}"
    )
}

fn ringcentral_api(call: &KnownCall) -> String {
    let KnownCall { id, talk, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let created = zulu(call.start);
    let finished = zulu(call.end());
    let kind = call.kind("Fax", "Voice");
    let direction = call.way("Inbound", "Outbound");
    let result = call.result(call.kind(call.way("Received", "Sent"), "Call connected"), "Busy");
    format!(
        "id=a{id}|uri=/{id}|sessionId={id}|telephonySessionId=s-{id}|sipUuidInfo=a|\
         partyId=p-1|extension={{\"id\":7}}|transferTarget=null|transferee=null|\
         metadataCategories=[]|transport=PSTN|from={{\"phoneNumber\":\"+{from}\"}}|\
         to={{\"phoneNumber\":\"+{to}\"}}|type={kind}|direction={direction}|\
         message={{\"type\":\"Fax\"}}|delegate=null|delegationType=Unknown|action=Phone Call|\
         result={result}|reason=Accepted|reasonDescription|startTime={created}|\
         durationMs={talk}000|duration={talk}|recording=null|shortRecording=false|\
         billing={{\"costIncluded\":0}}|internalType=LongDistance|deleted=false|\
         legs=[{{\"duration\":1}}]|lastModifiedTime={finished}"
    )
}

fn interfax(call: &KnownCall) -> String {
    let KnownCall { id, own, remote, talk, pages, .. } = *call;
    let start = iso(call.start);
    let end = iso(call.end());
    let result = call.result("0", "12");
    if call.is_incoming {
        return format!(
            "userId=a|messageId={id}|phoneNumber={own}|remoteCSID=ACME 1|messageStatus=0|\
             pages={pages}|messageSize=20000|messageType=1|receiveTime={start}|callerId={remote}|\
             recordingDuration={talk}|imageStatus=UNREAD|numOfEmails=1|numOfFailedEmails=0"
        );
    }
    format!(
        "id={id}|uri=/{id}|status={result}|userId=a|pagesSent={pages}|completionTime={end}|\
         remoteCSID|duration={talk}|priority=2|units=1|costPerUnit=0.1|attemptsMade=1|\
         pageSize=A4|pageOrientation=Portrait|pageResolution=Fine|rendering=Fine|pageHeader=0|\
         submitTime={start}|subject|destinationFax=00{remote}|replyEmail|\
         pagesSubmitted={pages}|senderCSID=SITE|attemptsToPerform=4|contact"
    )
}

fn srfax(call: &KnownCall) -> String {
    let KnownCall { id, own, remote, talk, pages, .. } = *call;
    let start = call.start.format("%b %d/%y %I:%M %p");
    let epoch = unix(call.start);
    let result = call.result("Sent", "Failed");
    let error = call.result("", "Busy");
    if call.is_incoming {
        return format!(
            "FileName=a{id}|ReceiveStatus=Ok|Date={start}|EpochTime={epoch}|CallerID={remote}|\
             RemoteID=ACME 1|Pages={pages}|Size=5000|ViewedStatus=N|User_ID=7|\
             User_FaxNumber={own}"
        );
    }
    format!(
        "FileName=a{id}|SentStatus={result}|DateQueued={start}|DateSent={start}|\
         EpochTime={epoch}|ToFaxNumber={remote}|Pages={pages}|Duration={talk}|RemoteID=ACME 1|\
         ErrorCode={error}|AccountCode|SenderEmail|Subject|Size=5000|SubmittedFiles=a.pdf|\
         User_ID=7|User_FaxNumber={own}"
    )
}

fn sinch(call: &KnownCall) -> String {
    let KnownCall { id, pages, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let created = zulu(call.start);
    let finished = zulu(call.end());
    let direction = call.way("INBOUND", "OUTBOUND");
    let result =
        call.result("COMPLETED", "FAILURE|errorType=CALL_ERROR|errorCode=17|errorMessage=Busy");
    format!(
        "id=a{id}|direction={direction}|from=+{from}|to=+{to}|contentUrl=[]|\
         numberOfPages={pages}|status={result}|price={{\"amount\":\"0.07\"}}|barCodes=[]|\
         createTime={created}|completedTime={finished}|headerText|headerPageNumbers=true|\
         headerTimeZone=UTC|retryDelaySeconds=60|labels={{}}|callbackUrl|\
         callbackUrlContentType=application/json|imageConversionMethod=HALFTONE|maxRetries=3|\
         retryCount=0|hasFile=true|resolution=FINE|coverPageId=7|coverPageData={{}}|\
         projectId=a|serviceId=b"
    )
}

fn telnyx(call: &KnownCall) -> String {
    let KnownCall { id, talk, pages, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let created = zulu(call.start);
    let finished = zulu(call.end());
    let direction = call.way("inbound", "outbound");
    let result = call.result(call.way("received", "delivered"), "failed");
    format!(
        "id=a{id}|client_state|connection_id=1447842681660114324|created_at={created}|\
         direction={direction}|from=+{from}|from_display_name=A|media_name|media_url|\
         preview_url|quality=high|record_type=fax|status={result}|store_media=false|\
         stored_media_url|to=+{to}|updated_at={finished}|webhook_failover_url|webhook_url|\
         page_count={pages}|call_duration_secs={talk}"
    )
}

fn phaxio(call: &KnownCall) -> String {
    let KnownCall { id, own, remote, pages, .. } = *call;
    let created = zulu(call.start);
    let finished = zulu(call.end());
    let result = call.result("success", "failure");
    let shared = format!(
        "id={id}|num_pages={pages}|cost=7|status={result}|is_test=false|created_at={created}|\
         completed_at={finished}|error_type=null|error_message=null|error_id=null|tags={{}}"
    );
    if call.is_incoming {
        return format!(
            "{shared}|direction=received|caller_id=null|from_number=+{remote}|to_number=+{own}"
        );
    }
    let recipient = json!({ "phone_number": remote, "status": result, "retry_count": 0,
        "completed_at": finished, "bitrate": 14_400, "resolution": 8_040, "error_type": null,
        "error_id": null, "error_message": call.result(None, Some("Busy")) });
    format!(
        "{shared}|direction=sent|caller_id=+{own}|from_number=null|to_number=null|\
         recipients=[{recipient}]"
    )
}

fn signalwire(call: &KnownCall) -> String {
    let KnownCall { id, talk, pages, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let created = zulu(call.start);
    let finished = zulu(call.end());
    let direction = call.way("inbound", "outbound");
    let result = call.result(call.way("received", "delivered"), "busy");
    format!(
        "account_sid=a|api_version=v1|date_created={created}|date_updated={finished}|\
         direction={direction}|from=+{from}|media_url|media_sid=b|num_pages={pages}|\
         price=0.01|price_unit=USD|quality=fine|sid=a{id}|status={result}|to=+{to}|\
         duration={talk}|links={{\"media\":\"/1\"}}|url=/1|error_code=null|error_message=null"
    )
}

fn plain_table(call: &KnownCall) -> String {
    let KnownCall { talk, .. } = *call;
    let [from, to] = call.ends(call.own, call.remote);
    let start = iso(call.start);
    format!("Start={start}|Duration={talk}|From={from}|To={to}")
}
