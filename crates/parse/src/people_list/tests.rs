//! Lists as spreadsheets and mail programs save them.

use super::*;

/// A person is shown as `handle/name/address`, and an error as its line with its fault or its field.
fn shown(entry: &Entry<'_>) -> String {
    match (entry.person(), entry.fault.or(entry.fault_of_name())) {
        (Ok(Person { user, name, address, .. }), _) => {
            let name = name.as_ref().map_or("", Label::as_str);
            format!("{user}/{name}/{}", address.as_ref().map_or("", EmailAddress::as_str))
        }
        (Err(_), Some(fault)) => format!("{} {fault:?}", entry.line),
        (Err(invalid), None) => format!("{} {}", entry.line, invalid.field),
    }
}

fn check(cases: &[(&str, &str)]) {
    for (list, people) in cases {
        assert_eq!(Vec::from_iter(entries(list).expect(list).iter().map(shown)).join(" | "), *people, "{list}");
    }
}

#[test]
fn a_list_of_people_may_have_any_usual_form() {
    check(&[
        ("a@x.org, b@x.org c@x.org;", "a//a@x.org | b//b@x.org | c//c@x.org"),
        ("\"Roe, Al\" <al@x.org>; Bo Li <bo@x.org>", "al/Roe, Al/al@x.org | bo/Bo Li/bo@x.org"),
        ("Al Roe\t@Roe al@x.org\r\n\r\n- Inês O'Neil", "roe/Al Roe/al@x.org | ines.oneil/Inês O'Neil/"),
        ("\u{feff}First name;Last name;Team;E-Mail\rAl;Roe;Sales, East;al@x.org\r;;;", "al/Al Roe/al@x.org"),
        ("username,email,status,fullname\nroe,al@x.org,Member,\"Roe, Al\"", "roe/Roe, Al/al@x.org"),
        ("al@x.org @al, bo@x.org @bo\n@cy, zed@x.org\nAnn Lee, Bob Ray", "1 Several | 2 Several | 3 Several"),
        ("Roe, Al @roe al@x.org;", "roe/Roe Al/al@x.org"),
        ("@cy and zed@x.org\nal@x.org Al Roe, bo@x.org Bo Li", "1 Several | 2 Several"),
        ("Name,Email Address [Required],Notes\nPo,po@x.org,\"Ask\nJo, jo@y.org\"\nAl,al@", "po/Po/po@x.org | 4 email"),
        ("Zed\tzed@x.org\treports to @al\nZed\tzed@x.org\t@al", "1 Several | 2 Several"),
        ("Handle,Size,Email\ncy,14\",cy@x.org\ndi,16\",di@x.org", "cy//cy@x.org | di//di@x.org"),
        ("Handle,Size,Email\ncy,\",cy@x.org\ndi,\",di@x.org", "2 Joined"),
        ("email,status\nex@x.org,Deactivated\nci@x.org,Bot\nal@x.org,Admin", "2 Inactive | 3 Inactive | al//al@x.org"),
        ("Name,Manager,Email\nRoe, Cy,jo@x.org,cy@x.org", "2 Shifted"),
        ("@al @bo\n李雷\nal@\n李雷 @li", "al// | bo// | 2 handle | 3 email | li/李雷/"),
    ]);
}

#[test]
fn a_list_makes_no_guest_a_member_and_no_person_two() {
    check(&[
        ("username,email,status\nsg,sg@x.org,Single-Channel Guest\nal,al@x.org,Member", "2 Guest | al//al@x.org"),
        ("displayName,mail,userType\nZed,zed@y.org,Guest\nAl,al@x.org,Member", "2 Guest | al/Al/al@x.org"),
        ("mail,userPrincipalName\nzed@y.org,zed_y.org#EXT#@x.org", "2 Guest"),
    ]);
    assert!(entries("Al Roe\nal@x.org\nBo Li\nbo@x.org").is_err_and(|invalid| invalid.reason.contains("take turns")));
}

#[test]
fn only_a_status_that_is_known_as_active_leads_to_an_invitation() {
    for (heading, active, other, fault) in [
        ("Employee Status", "Active", "Terminated", "Inactive"),
        ("Member status", "", "Deactivated", "Inactive"),
        ("Status", "Active (on leave)", "Not active", "Inactive"),
        ("Status", "Full-time", "Former employee", "Inactive"),
        ("Status", "aktiv", "nicht aktiv", "Inactive"),
        ("Status", "-", "✗", "Inactive"),
        ("Statut", "Actif", "Sorti", "Inactive"),
        ("Active", "yes", "until May", "Inactive"),
        ("Is Deleted", "False", "True", "Inactive"),
        ("AccountDisabled", "0", "True", "Inactive"),
        ("Termination date", "0000-00-00", "2024-05-31", "Inactive"),
        ("is_bot", "False", "True", "Inactive"),
        ("is_guest", "False", "True", "Guest"),
    ] {
        let list = format!("Name,Email,{heading}\nAl,al@x.org,{active}\nEx,ex@x.org,{other}");
        check(&[(&list, &format!("al/Al/al@x.org | 3 {fault}"))]);
    }
}

#[test]
fn a_name_keeps_all_its_parts_in_the_order_of_its_language() {
    check(&[
        ("姓,名,メールアドレス\n山田,太郎,taro@x.jp", "taro/山田 太郎/taro@x.jp"),
        (
            "First name,Last name,Email\n민준,김,kim@x.kr\nジョン,スミス,jo@x.jp",
            "kim/김 민준/kim@x.kr | jo/ジョン スミス/jo@x.jp",
        ),
        ("Nombre;Primer apellido;Segundo apellido;Email\nAna;Paz;Gil;ana@x.es", "ana/Ana Paz Gil/ana@x.es"),
        ("Primer nombre;Segundo nombre;Apellidos;Email\nAna;Luz;Paz;ana@x.es", "ana/Ana Luz Paz/ana@x.es"),
        ("Voornaam;Tussenvoegsel;Achternaam;Email\nJan;van der;Berg;jan@x.nl", "jan/Jan van der Berg/jan@x.nl"),
    ]);
}

#[test]
fn the_exports_of_address_books_are_read() {
    check(&[
        // Google Contacts
        (
            "First Name,Middle Name,Last Name,Phonetic First Name,Nickname,Organization Name,Notes,Labels,\
             E-mail 1 - Label,E-mail 1 - Value,E-mail 2 - Label,E-mail 2 - Value\n\
             Ann,,Alpha,,,Acme,,* myContacts,Work,ann@x.org ::: a@y.org,Home,a@z.org",
            "ann/Ann Alpha/ann@x.org",
        ),
        // Outlook
        (
            "First Name,Last Name,Manager's Name,E-mail Address,E-mail Type,E-mail Display Name,\
             E-mail 2 Address\n\
             Ann,Alpha,Cy,ann@x.org,SMTP,Ann (ann@x.org),a@y.org\n\
             Bo,Beta,,,,,bo@x.org\n\
             Cy,Roe,,/o=Acme/cn=cy,EX,Cy (cy@x.org),",
            "ann/Ann Alpha/ann@x.org | bo/Bo Beta/bo@x.org | 4 email",
        ),
        (
            "Vorname,Nachname,E-Mail-Adresse,E-Mail-Typ,E-Mail 2: Adresse\nAnn,Alpha,ann@x.org,SMTP,a@y.org",
            "ann/Ann Alpha/ann@x.org",
        ),
        (
            "Prénom;Nom;Adresse de messagerie;Adresse de messagerie 2\nAnn;Alpha;ann@x.org;a@y.org",
            "ann/Ann Alpha/ann@x.org",
        ),
    ]);
}

#[test]
fn the_exports_of_directories_are_read() {
    check(&[
        // Google Workspace
        (
            "First Name [Required],Last Name [Required],Email Address [Required],\
             New Primary Email [UPLOAD ONLY],Status [READ ONLY],Recovery Email,Work Secondary Email,\
             Home Address,Manager Email,Gemini Limit Status [READ ONLY]\n\
             Ann,Alpha,ann@x.org,,Active,a@y.org,,Elm St,bo@x.org,NOT_APPROACHING_LIMIT\n\
             Ex,Roe,ex@x.org,,Suspended,,,,",
            "ann/Ann Alpha/ann@x.org | 3 Inactive",
        ),
        // Entra
        (
            "userPrincipalName,displayName,surname,mail,givenName,accountEnabled\n\
             a1@x.org,Ann Alpha,Alpha,ann@x.org,Ann,True\n\
             bo@x.org,Bo Beta,,,,True\n\
             ex@x.org,Ex,,ex@x.org,,False\n\
             cy_y.org#EXT#@x.org,Cy,,,,True",
            "ann/Ann Alpha/ann@x.org | bo/Bo Beta/bo@x.org | 4 Inactive | 5 Guest",
        ),
        // Microsoft 365
        (
            "Block credential,Display name,User principal name\nFalse,Ann Alpha,ann@x.org\nTrue,Ex,ex@x.org",
            "ann/Ann Alpha/ann@x.org | 3 Inactive",
        ),
        // Okta
        (
            "Person,Username,Primary email,Status\n\
             Ann Alpha,a1@x.org,ann@x.org,ACTIVE\n\
             Bo Beta,bo@x.org,,STAGED\n\
             Ex,ex@x.org,ex@x.org,DEPROVISIONED",
            "ann/Ann Alpha/ann@x.org | bo/Bo Beta/bo@x.org | 4 Inactive",
        ),
        ("user.login,user.firstName,user.lastName,user.email\na1@x.org,Ann,Alpha,ann@x.org", "ann/Ann Alpha/ann@x.org"),
        // Slack
        (
            "username,email,status,billing-active,userid,fullname,displayname\n\
             ann,ann@x.org,Admin,0,U1,\"Ann Alpha\",annie",
            "ann/Ann Alpha/ann@x.org",
        ),
    ]);
}

#[test]
fn the_column_of_addresses_is_found_by_its_heading_or_its_cells() {
    check(&[
        ("Name;Abteilung;Address\nAnn Alpha;IT;ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Name;Abteilung;Sähköposti\nAnn Alpha;IT;ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Username,Email (work),Name\nann,ann@x.org,Ann Alpha", "ann/Ann Alpha/ann@x.org"),
        ("Username,Business E-mail\nann,'ann@x.org'", "ann//ann@x.org"),
        ("Private email,Work email\na@y.org,ann@x.org", "ann//ann@x.org"),
        ("Name,Address\nAnn Alpha,Elm St", "ann.alpha/Ann Alpha/"),
        ("Name,Email\nAnn Alpha,Ann <ann@x.org>\nBo,bo beta@x.org", "ann/Ann Alpha/ann@x.org | 3 email"),
        ("Nimi;Sähköposti\nAnn Alpha;ann@x.org\nBo;", "1 UnknownHeadings | ann//ann@x.org | 3 Nobody"),
    ]);
}

#[test]
fn an_address_of_somebody_else_is_neither_used_nor_dropped_silently() {
    check(&[
        ("Name,Manager email\nAnn,bo@x.org", "2 WhoseAddress"),
        ("Name,Email,Esimies\nAnn,,bo@x.org", "2 WhoseAddress"),
        ("Name,Esimies\nAnn,bo@x.org\nCy,bo@x.org", "2 WhoseAddress | 3 WhoseAddress"),
        ("Name,Esimies,Posti\nAnn,bo@x.org,ann@x.org", "2 WhoseAddress"),
        ("Username,Esimies\nann,bo@x.org", "2 WhoseAddress"),
        ("Username,Email of coach\nann,bo@x.org", "2 WhoseAddress"),
        ("Username,Email,Manager,Email 2\nann,,Bo,bo@x.org", "2 WhoseAddress"),
        ("Username,Email\nann,Ask Bo <bo@x.org>\ncy,cy@x.org bo@x.org", "2 email | 3 WhoseAddress"),
        ("Handle,Name,Manager,Email\ncy,Roe, Cy,bo@x.org,", "2 Shifted"),
        ("Name,Size,Email\nCy,\",cy@x.org\nDi,\",di@x.org", "2 Joined"),
        ("Handle,Size,Email,Team\ncy,\",cy@x.org\ndi,\",di@x.org", "2 Joined"),
        ("Ann,ann@x.org,bo@x.org\nann@x.org (Ann), Bo <bo@x.org>", "1 Several | 2 Several"),
    ]);
}

#[test]
fn a_name_is_the_full_name_or_its_parts() {
    check(&[
        ("Name,First name,Last name,Email\nAnn Alpha,Ann,Alpha,ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Name,First name,Last name,Email\n,Ann,Alpha,ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("surname,mail,givenName,displayName\nAlpha,ann@x.org,Ann,annie", "ann/Ann Alpha/ann@x.org"),
        ("Name;Vorname;E-Mail\nAlpha;Ann;ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Name,Surname,Email\nAnn,Alpha,ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Name,First name,Email\nAnn Alpha,Ann,ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Ann\tAlpha\tann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("1. Ann Alpha ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("Name,Email\nann@x.org,ann@x.org", "ann//ann@x.org"),
        ("Name,Email\n\"Al \"\"Ace\"\" Roe\",al@x.org", "al/Al \"Ace\" Roe/al@x.org"),
        (
            "Ann Alpha\tSales\tann@x.org\n\
             Bo,Beta,IT,bo@x.org\n\
             Cy,cy@x.org,IT\n\
             Di Roe, Ed Li <ed@x.org>\n\
             7,Flo,flo@x.org",
            "1 NoHeadings | 2 NoHeadings | 3 NoHeadings | 4 NoHeadings | 5 NoHeadings",
        ),
        (
            "RenÃ© re@x.org\nRen\u{fffd} ren@x.org\n# staff\nSubject: Hello\nTotal\n2 rows",
            "1 Encoding | 2 Encoding | 3 NoName | 4 NoName | 5 NoName | 6 NoName",
        ),
    ]);
}

#[test]
fn what_programs_put_around_a_table_is_skipped() {
    check(&[
        ("Mitarbeiter\nName;Posti\nAnn Alpha;ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("sep=;\r\nStaff, all;\r\nAs of 2026;\r\n;\r\nName;Email\r\nAnn Alpha;ann@x.org", "ann/Ann Alpha/ann@x.org"),
        ("| Name | Email |\n| --- | --- |\n| Ann Alpha | ann@x.org |", "ann/Ann Alpha/ann@x.org"),
        ("\"Full\nname\",Email\nAnn\u{a0} Alpha,=\"ann@x.org\"", "ann/Ann Alpha/ann@x.org"),
        (
            "Name,Email\nAnn Alpha,ann@x.org,\nName,Email\rBo Beta,bo@x.org,",
            "ann/Ann Alpha/ann@x.org | bo/Bo Beta/bo@x.org",
        ),
        (
            "cy@x.org\nDi Roe\nName,Email\nAnn Alpha,ann@x.org",
            "1 AboveHeadings | 2 AboveHeadings | ann/Ann Alpha/ann@x.org",
        ),
    ]);
}

#[test]
fn one_receiver_is_one_person() {
    check(&[
        ("'ann@x.org'; 'Bo Beta' <bo@x.org>", "ann//ann@x.org | bo/Bo Beta/bo@x.org"),
        ("ann@x.org <ann@x.org>", "ann//ann@x.org"),
        ("ann@x.org<mailto:ann@x.org>", "ann//ann@x.org"),
        ("\"'Ann@X.org'\" <ann@x.org>", "ann//ann@x.org"),
        ("“ann@x.org”", "ann//ann@x.org"),
        ("[ann@x.org](mailto:ann@x.org?subject=Hi)", "ann//ann@x.org"),
        ("\u{202a}ann@x.org.\u{202c}", "ann//ann@x.org"),
        ("Ann Alpha (ann@x.org) <ann@x.org>", "ann/Ann Alpha/ann@x.org"),
        ("Ann Alpha <ann@x.org<mailto:ann@x.org>>", "ann/Ann Alpha/ann@x.org"),
        ("From: Ann Alpha [mailto:ann@x.org]", "ann/Ann Alpha/ann@x.org"),
        ("To: Ann Alpha <ann@x.org>, Bo\r\n\tBeta <bo@x.org>", "ann/Ann Alpha/ann@x.org | bo/Bo Beta/bo@x.org"),
        ("o'test@x.org and 'o'neil@x.org'", "otest//o'test@x.org | oneil//o'neil@x.org"),
        ("Roe, Al <al@x.org>; Paz Gil, Eva <eva@x.org>", "al/Roe Al/al@x.org | eva/Paz Gil Eva/eva@x.org"),
        ("old@x.org <ann@x.org>\nAnn <ann alpha@x.org>\nBo <bo.x.org>", "1 Several | 2 email | 3 email"),
    ]);
}

#[test]
fn a_refused_list_names_its_rule() {
    for (list, rule) in [
        ("Name,Notes\nAl,\"open\nBo,", "line 2 begins with a quotation mark"),
        ("Handle,Email,Manager,Email\nal,al@x.org,Bo,bo@x.org", "remove one"),
        ("Handle,Username\nal,bo", "remove one"),
        ("Name,Email\nAl,al@x.org\nEmail,Name\nbo@x.org,Bo", "line 3 has other headings"),
        ("Name   Team   Email\nAl   IT   al@x.org", "line 1 has headings"),
        ("N\0a\0m\0e\0", "UTF-8"),
        ("Name,Email\n,\n", "the list is empty"),
        (" \n", "the list is empty"),
        (&"@al\n".repeat(PEOPLE_MAX + 1), "split a longer one"),
    ] {
        assert!(entries(list).expect_err(list).reason.contains(rule), "{list}");
    }
}
