//! Interprets the result of a call, given as words or as a cause code.

use super::words;
use crate::scenario::call_logs::call::CallOutcome;

/// A call's result according to one cell. If several cells disagree, the variant declared last
/// wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CallStatus {
    /// The words are not known. They never count as a success.
    Unknown,
    Success,
    /// An error occurred, before or after the answer.
    Failed,
    /// The call was not answered or could not be routed.
    NotReached,
    Busy,
}

/// Phrases that contain a word for failure, but mean success.
const NO_ERROR: &str = "no error,no errors,noerror,without error,without errors,kein fehler,\
    keine fehler,ohne fehler,fehlerfrei,sans erreur,aucune erreur,sin error,sin errores,\
    nessun errore,geen fout";

/// Phrases for calls that did not succeed, separated by commas. Each must start at the start of a
/// word, and may have an ending. The first entry with a match wins. The phrases include
/// FreeSWITCH's names for the causes of ITU-T Q.850.
const FAILURES: [(CallStatus, &str); 3] = [
    (CallStatus::Busy, "busy,userbusy,linebusy,besetzt,occup,ocupad,engaged,bezet"),
    (
        CallStatus::NotReached,
        "no answer,noanswer,unanswered,not answered,missed,not connected,no user,cancel,\
         unallocated,unavailable,chanunavail,unreachable,verpasst,nicht angenommen,keine antwort,\
         nicht erreich,not registered,no route,congestion,rejected,sans réponse,sin respuesta,\
         abandon,invalid number,voicemail",
    ),
    (
        CallStatus::Failed,
        "fail,error,timeout,timed out,expire,out of order,abort,broke,fehl,abbruch,abgebrochen,\
         incomplete,partial,dropped,lost,échec,echec,erreur,unsuccessful,undeliver,unsent,\
         incompatible,shutdown,lose race,no carrier,hang up,poor line,blocked,declined,fallid,\
         fallit,mislukt",
    ),
];

const SUCCESS_WORDS: &str = "ok okay success successful successfully succeeded answer answered \
    complete completed connected accepted delivered sent received transmitted done finished normal \
    transfer transferred picked erfolg erfolgreich verbunden angenommen \
    beantwortet gesendet versendet empfangen zugestellt übertragen abgeschlossen réussi succès \
    envoyé reçu répondu transmis terminé correcto éxito completado completada contestada enviado \
    recibido entregado completato risposta risposto inviato ricevuto geslaagd beantwoord verzonden \
    ontvangen atendida sucesso recebido";
/// Words that may accompany a word for success without changing its meaning.
const NEUTRAL_WORDS: &str = "call fax the was has been is by src dst caller callee clearing \
    unspecified attended blind off hangup release transmission anruf wurde 0 16 200";
const NEGATIONS: &str = "not no non never nicht kein keine pas niet não sin";

/// Parses a call result from words, an ITU-T Q.850 cause code (as in Cisco's `destCause_value`) or
/// a SIP response code. If `is_success_flag` is set, `text` may be a yes/no value that tells
/// whether the call succeeded. Returns `None` if the cell says nothing.
pub(crate) fn parse_status(text: &str, is_success_flag: bool) -> Option<CallStatus> {
    // East Asian input methods write ASCII in full width.
    let narrow = |c: char| {
        if ('！'..='～').contains(&c) { char::from((u32::from(c) - 0xFEE0) as u8) } else { c }
    };
    let text = &*text.chars().map(narrow).collect::<String>();
    let text = text.trim();
    if is_success_flag && let Some(succeeded) = super::values::parse_bool(text) {
        return Some(if succeeded { CallStatus::Success } else { CallStatus::Failed });
    }
    if let Ok(code) = text.parse() {
        return parse_code(code);
    }
    let words = words::split(text);
    // A database writes `\N` for a missing value.
    let is_blank = text.chars().all(|c| "-–—. ".contains(c)) || text == "\\N";
    if is_blank || words::is_in("null none na nan", &words.concat()) {
        return None;
    }
    let mut phrase = format!(" {} ", words.join(" "));
    if let Some(found) = NO_ERROR.split(',').find(|it| phrase.contains(&format!(" {it} "))) {
        phrase = phrase.replace(&format!(" {found} "), " ok ");
    }
    let starts_word =
        |part: &str| phrase.match_indices(part).any(|(at, _)| phrase[..at].ends_with(' '));
    if let Some((status, _)) = FAILURES.iter().find(|(_, list)| list.split(',').any(starts_word)) {
        return Some(*status);
    }
    let words: Vec<_> = phrase.split_whitespace().collect();
    let has_any = |list: &str| words.iter().any(|word| words::is_in(list, word));
    let is_known =
        |word: &&str| [SUCCESS_WORDS, NEUTRAL_WORDS].iter().any(|it| words::is_in(it, word));
    Some(match has_any(SUCCESS_WORDS) {
        // Printers write NG for "no good".
        _ if has_any("ng") => CallStatus::Failed,
        true if has_any(NEGATIONS) => CallStatus::Failed,
        true if words.iter().all(is_known) => CallStatus::Success,
        _ => CallStatus::Unknown,
    })
}

/// Codes below 128 are Q.850 causes, where 0 means no cause, and 16 and 31 a normal release. Codes
/// from 200 to 603 are SIP responses (RFC 3261). Cisco adds 126 to 130, and codes from 262,144, for
/// calls that were split or redirected.
fn parse_code(code: u32) -> Option<CallStatus> {
    Some(match code {
        0 => return None,
        16 | 31 | 200 | 126..=130 | 262_144.. => CallStatus::Success,
        17 | 486 | 600 => CallStatus::Busy,
        1..=3 | 18..=22 | 27 | 28 | 34 | 404 | 408 | 480 | 484 | 487 | 503 | 603 => {
            CallStatus::NotReached
        }
        _ => CallStatus::Failed,
    })
}

/// Determines a call's outcome from whether it was answered and from its logged status.
pub(crate) fn classify_outcome(is_answered: bool, status: Option<CallStatus>) -> CallOutcome {
    match (is_answered, status) {
        (true, None | Some(CallStatus::Success)) => CallOutcome::Completed,
        (true, _) => CallOutcome::Dropped,
        (false, Some(CallStatus::Busy)) => CallOutcome::Busy,
        (false, _) => CallOutcome::NoAnswer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn result_words_and_codes_map_to_outcomes() {
        let outcome = |answered, text| classify_outcome(answered, parse_status(text, false));
        for busy in ["USER_BUSY", "BUSY", "17", "486", "besetzt", "Busy signal detected"] {
            assert_eq!(outcome(false, busy), CallOutcome::Busy, "{busy}");
        }
        for unanswered in ["NO ANSWER", "NO_USER_RESPONSE", "FAILED", "CONGESTION", "18", ""] {
            assert_eq!(outcome(false, unanswered), CallOutcome::NoAnswer, "{unanswered}");
        }
        // 458752 is one of Cisco's own cause codes.
        for completed in ["ANSWERED", "NORMAL_CLEARING", "16", "completed", "OK", "458752", ""] {
            assert_eq!(outcome(true, completed), CallOutcome::Completed, "{completed}");
        }
        assert_eq!(outcome(true, "MEDIA_TIMEOUT"), CallOutcome::Dropped);
        assert_eq!(
            classify_outcome(true, parse_status("0", true)),
            CallOutcome::Dropped,
            "`fax_success` of FreeSWITCH"
        );
    }

    #[test]
    fn negation_reverses_a_word_and_unknown_words_stay_unknown() {
        for (status, texts) in [
            (CallStatus::Success, &["No error", "NO_ERROR", "Kein Fehler", "Fax was sent"][..]),
            (CallStatus::Failed, &["Not delivered", "nicht gesendet", "Undelivered", "1234"]),
            (CallStatus::Unknown, &["Levererat", "Sent to queue", "Pending", "Terrorism"]),
        ] {
            for text in texts {
                assert_eq!(parse_status(text, false), Some(status), "{text}");
            }
        }
    }
}
