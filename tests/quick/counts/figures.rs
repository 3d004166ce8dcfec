//! Compares counts with the accepted ones in `figures.txt`. A line has the work and its counts, separated by tabs.

const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/quick/counts/figures.txt");
const COLUMNS: [&str; 5] = ["lookups", "scans", "pairs", "calls", "allocations"];
const COMMAND: &str = "LOCKSTEP_FIGURES=write cargo test --workspace --test quick counts::";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub lookups: u64,
    pub scans: u64,
    /// The pairs that the scans have visited.
    pub pairs: u64,
    /// The reads and writes that the gateways have sent to the primary.
    pub calls: u64,
    pub allocations: u64,
}

impl Counts {
    fn columns(self) -> [u64; COLUMNS.len()] {
        [self.lookups, self.scans, self.pairs, self.calls, self.allocations]
    }
}

fn table(found: &[(&str, Counts)]) -> String {
    let mut text = format!("work\t{}\n", COLUMNS.join("\t"));
    for (work, counts) in found {
        text += &format!("{work}\t{}\n", counts.columns().map(|count| count.to_string()).join("\t"));
    }
    text
}

/// The counts that have grown by a tenth or more, or that the accepted table lacks.
fn findings(accepted: &str, found: &[(&str, Counts)]) -> Vec<String> {
    let mut findings = Vec::new();
    for (work, counts) in found {
        let line = accepted.lines().find_map(|line| line.strip_prefix(*work)?.strip_prefix('\t'));
        let mut cells = line.unwrap_or_default().split('\t');

        for (column, count) in COLUMNS.into_iter().zip(counts.columns()) {
            match cells.next().and_then(|cell| cell.parse::<u64>().ok()) {
                Some(known) if count == known || 10 * count < 11 * known => {}
                Some(known) => findings.push(format!("{work}: {count} {column} instead of {known}")),
                None => findings.push(format!("{work}: no figure for {column}")),
            }
        }
    }
    findings
}

pub fn check(found: &[(&str, Counts)]) {
    println!("{}", table(found));
    for (work, counts) in found {
        assert!(counts.lookups > 0 && counts.calls > 0 && counts.allocations > 0, "{work} was not counted");
    }

    if std::env::var("LOCKSTEP_FIGURES").is_ok_and(|word| word == "write") {
        std::fs::write(PATH, table(found)).expect("the figures are written");
    }
    let findings = findings(&std::fs::read_to_string(PATH).expect("the figures exist"), found);
    assert!(findings.is_empty(), "{}\nIf the change is worth its price, run: {COMMAND}", findings.join("\n"));
}

#[test]
fn a_tenth_more_and_a_missing_figure_are_findings() {
    let known = Counts { lookups: 100, ..Counts::default() };
    let accepted = table(&[("page", known)]);
    let of = |counts| findings(&accepted, &[("page", counts)]);

    assert!(of(Counts { lookups: 109, ..known }).is_empty());
    assert_eq!(of(Counts { lookups: 110, ..known }), ["page: 110 lookups instead of 100"]);
    assert_eq!(of(Counts { scans: 1, ..known }), ["page: 1 scans instead of 0"]);
    assert_eq!(findings(&accepted, &[("post", known)]).len(), COLUMNS.len());
}
