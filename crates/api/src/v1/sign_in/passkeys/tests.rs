//! Tests of the checks of a browser's response.

use super::webauthn::Ceremony;
use super::{Challenge, decode, host};
use lockstep_chat::PasskeyRefusal as No;
use lockstep_chat::TokenId;
use lockstep_protocol::ids::Timestamp;
use ring::digest::{SHA256, digest};

/// Present, verified, and synced.
const FLAGS: u8 = 0x1d;
const CLIENT: &str = r#"{"origin":"https://2.chat.test","type":"webauthn.get","challenge":"AAAA","other":1}"#;

/// Keys of ES256, EdDSA and RS256, with OpenSSL's signatures for `FLAGS` and `CLIENT`. The modulus has a leading zero.
const SIGNED: [[&str; 2]; 3] = [
    [
        "pQECAyYgASFYIJe03KsAia6QEh1aZmduLnU1TgO_JLJER91-GolV9eJCIlggW1eT-GSGWkPP_l122yN2Wfa4_HCwWGqaDvbs5L2T4io",
        "MEUCIHTaNyFeIqRXrKL_Pas4HYfa8xKhNwXGrrplmp4BvMZVAiEA1KTj_9TRraCAuJeDcXKCplWCVVGGHy9g8jSFPTWs398",
    ],
    [
        "pAEBAycgBiFYID4t9EIw8fxuzD8DU2ahpUDLMh4lJYD2pDhSUU4kpxCr",
        "VMNDzR1vNlgDGqOm10UKzoqFjow4T3S_l93dzEljfSOkqNlxeDZ0_h6F7hSw3E0u0g0Iz9VbK0mherZCXDewAg",
    ],
    [
        "pAEDAzkBACBZAQEAv9OExgLvpfryd4bqP2fclFAKkr1YGgmxvlvPlhayMo2Mprr81Rn65UsTpzwSqKvTM3m92oHJMlGfingtkxAMy3C9\
         23I2y1zVmJe5avwKtAcqG0gUO4-5nprvnR4edyJx9hFXzJnDGIPx739gTt1lXzHaAMA6MpZpRJ7bDIC1F2ARUYqRtOW4edj1ac1WMXs0\
         WD8hf2lJNbsC4iFsp73rxKS2_CkVbRdDbS8bdU-ybjeq32BVXnbDLKiHLf0SMAwjWf1hUh7bjrPRBzjUaGbR3VqvJDUS19Z9agKescn-\
         uxwJymXsRNYNtDQ9J1lEzBKaZYO1yscSxCt_gxrYghsCMyFDAQAB",
        "t142j-uRFD2aDf79LiWuGh1m96cJIqWn60G_C5LbpmpzgxCQIMgziABS8H3vwNdFEscFZOdtgtfVixjL0r9ZyZOci_aMDYEBR47Wn_dL\
         pu1CYcMxTP8ZdHe6JbP8Qvb-q1dvdwZJGkYPSw5tb_Gvt7Im0xU2LiBVVvy2_YMnw9fxijVxfyQA6Pfu-TRzQBNRSxAT-sOjublyOHti\
         MESIk2SyJzu1ghpfZrHJUDPz8ajesNwAKQe2KsMYnl_aKoKb7QnTohtenP2GFi6q6zJta8SdmT2n7BTZBF3i-pmKIT-S3BzqLyRORxPX\
         M5ny2pqZg5l3KqXKo_QA-liOudF0lg",
    ],
];

fn bytes(text: &str) -> Vec<u8> {
    decode("field", text).expect("base64url")
}

fn ceremony() -> Ceremony {
    Ceremony {
        host: "chat.test".to_owned(),
        origins: vec!["https://2.chat.test".to_owned()],
        challenge: "AAAA".to_owned(),
    }
}

fn data(name: &str, flags: u8) -> Vec<u8> {
    let mut data = digest(&SHA256, name.as_bytes()).as_ref().to_vec();
    data.extend([flags, 0, 0, 1, 2]);
    data
}

/// The credential has the id `id`.
fn data_with_key(name: &str, flags: u8, key: &str) -> Vec<u8> {
    [data(name, flags | 0x40), vec![0; 16], b"\0\x02id".to_vec(), bytes(key)].concat()
}

fn attestation(data: &[u8]) -> Vec<u8> {
    let length = u16::try_from(data.len()).expect("it is short").to_be_bytes();
    [&b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x59"[..], &length[..], data].concat()
}

fn creation() -> String {
    CLIENT.replace("webauthn.get", "webauthn.create")
}

#[test]
fn each_kind_of_key_accepts_only_its_own_signature() {
    for [key, signature] in SIGNED {
        let mut created = data_with_key("chat.test", FLAGS | 0x80, key);
        created.extend_from_slice(b"\xa1\x6bhmac-secret\xf5"); // An extension that nobody asked for.
        let credential = ceremony().register(creation().as_bytes(), &attestation(&created)).expect("a passkey");
        assert_eq!((credential.id.0, credential.counter, credential.is_synced), (b"id".to_vec(), 258, true));

        let verify = |ceremony: Ceremony, client: &str, flags: u8| {
            let data = data("chat.test", flags);
            ceremony.verify(&credential.key, client.as_bytes(), &data, &bytes(signature)).map(|signed| signed.counter)
        };
        assert_eq!(verify(ceremony(), CLIENT, FLAGS), Ok(258));
        assert_eq!(verify(ceremony(), CLIENT, 0x05), Err(No::Invalid));
        assert_eq!(verify(ceremony(), &CLIENT.replace("other", "again"), FLAGS), Err(No::Invalid));
        assert_eq!(verify(Ceremony { challenge: "BBBB".to_owned(), ..ceremony() }, CLIENT, FLAGS), Err(No::Invalid));
    }
}

#[test]
fn an_answer_needs_the_teams_page_and_a_verified_person() {
    for (client, name, flags, refusal) in [
        (CLIENT.to_owned(), "chat.test", FLAGS, No::Invalid),
        (creation().replace("2.chat", "wiki.chat"), "chat.test", FLAGS, No::OtherSite),
        (creation().replace(".test", ".test:8443"), "chat.test", FLAGS, No::OtherSite),
        (creation().replace(r#""other":1"#, r#""crossOrigin":true"#), "chat.test", FLAGS, No::OtherSite),
        (creation().replace(r#""other":1"#, r#""topOrigin":"https://x.test""#), "chat.test", FLAGS, No::OtherSite),
        (creation(), "2.chat.test", FLAGS, No::OtherSite),
        (creation(), "chat.test", 0x01, No::Unverified),
        (creation(), "chat.test", 0x04, No::Unverified),
        (creation(), "chat.test", 0x15, No::Invalid),
    ] {
        let object = attestation(&data_with_key(name, flags, SIGNED[0][0]));
        assert_eq!(ceremony().register(client.as_bytes(), &object), Err(refusal), "{client} {name} {flags}");
    }
}

#[test]
fn a_cut_deep_or_overlong_attestation_is_refused() {
    let whole = data_with_key("chat.test", FLAGS, SIGNED[0][0]);
    let cut = (0..whole.len()).map(|length| attestation(&whole[..length]));
    let endless = [0x81_u8, 0xa1, 0xc1, 0x5b, 0x5f, 0x9b, 0x9f].map(|byte| vec![byte; 12_000]);

    for object in cut.chain(endless) {
        assert_eq!(ceremony().register(creation().as_bytes(), &object), Err(No::Invalid));
    }
    assert!(decode("attestation", &"A".repeat(20_000)).is_err());
}

#[test]
fn a_challenge_lasts_5_minutes_and_belongs_to_its_session() {
    let session = Some(TokenId(Timestamp(1)));
    let challenge = Challenge { random: [0; 32], at: Timestamp(0), session };
    assert_eq!([300_000_000, 300_000_001].map(|now| challenge.fits(session, Timestamp(now))), [true, false]);
    assert_eq!([None, Some(TokenId(Timestamp(2)))].map(|other| challenge.fits(other, Timestamp(0))), [false, false]);
}

#[test]
fn only_a_secure_name_has_passkeys() {
    for (url, expected) in [
        ("https://Chat.test:8443", Some("chat.test")),
        ("http://localhost:8080", Some("localhost")),
        ("http://chat.test", None),
        ("https://127.0.0.1", None),
    ] {
        assert_eq!(host(url).as_deref(), expected, "{url}");
    }
}
