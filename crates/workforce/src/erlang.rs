//! The Erlang formulas for one queue with Poisson arrivals and exponential handle times.
//!
//! | model | a contact that finds all agents busy |
//! |---|---|
//! | B | is blocked |
//! | C | waits until it is answered |
//! | A | waits until it is answered or its exponential patience ends |
//!
//! `docs/supervisors/formulas.md` has the derivations and their sources.

/// The demand on a queue.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Traffic {
    /// Arrivals per second.
    pub rate: f64,
    /// The average handle time, in seconds. Must be positive.
    pub handle_s: f64,
    /// The mean patience in seconds, which must be positive. `None` selects Erlang C.
    pub patience_s: Option<f64>,
    /// The service level threshold, in seconds.
    pub threshold_s: f64,
}

/// The steady-state performance of a queue. Shares are fractions of all offered contacts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Performance {
    /// The share that finds all agents busy.
    pub waiting: f64,
    /// The share that is answered within the threshold.
    pub service_level: f64,
    /// The share that abandons.
    pub abandoned: f64,
    /// The mean wait of all contacts, in seconds. Infinite if the queue grows without bound.
    pub wait_s: f64,
    /// The share of the agents' time that is spent on contacts.
    pub occupancy: f64,
}

/// Returns the share of `load` erlangs that `lines` lines block (Erlang B).
pub fn blocking(load: f64, lines: u32) -> f64 {
    (1..=lines).fold(1.0, |blocked, line| load * blocked / (f64::from(line) + load * blocked))
}

/// Returns the fewest lines that block at most the share `blocked_max`, which must be positive.
pub fn lines_required(load: f64, blocked_max: f64) -> u32 {
    fewest(|lines| blocking(load, lines) <= blocked_max)
}

/// Returns the number of people to schedule so that `agents` remain after `shrinkage`, the share of
/// paid time that is lost to breaks, training and absence.
pub fn with_shrinkage(agents: u32, shrinkage: f64) -> u32 {
    // The tolerance keeps 14 / 0.7 from rounding up to 21.
    (f64::from(agents) / (1.0 - shrinkage) - 1e-9).ceil() as u32
}

impl Traffic {
    /// Returns the offered load, in erlangs.
    pub fn load(&self) -> f64 {
        self.rate * self.handle_s
    }

    /// Returns the performance with `agents` agents.
    pub fn performance(&self, agents: u32) -> Performance {
        let idle = Performance {
            waiting: 0.0,
            service_level: 1.0,
            abandoned: 0.0,
            wait_s: 0.0,
            occupancy: 0.0,
        };
        let overloaded = Performance {
            waiting: 1.0,
            service_level: 0.0,
            abandoned: if self.patience_s.is_some() { 1.0 } else { 0.0 },
            wait_s: self.patience_s.unwrap_or(f64::INFINITY),
            occupancy: 1.0,
        };
        match self.patience_s {
            _ if self.rate <= 0.0 => idle,
            Some(patience_s) if agents > 0 => self.erlang_a(agents, patience_s),
            None if f64::from(agents) > self.load() => self.erlang_c(agents),
            _ => overloaded,
        }
    }

    /// Returns the service level with a fractional number of agents, by linear interpolation.
    pub fn service_level(&self, agents: f64) -> f64 {
        let level = |agents: f64| self.performance(agents as u32).service_level;
        level(agents.floor()) * (1.0 - agents.fract()) + level(agents.ceil()) * agents.fract()
    }

    /// Returns the fewest agents who reach `service_level` with at most `occupancy_max`. Both are
    /// shares above 0.
    pub fn agents_required(&self, service_level: f64, occupancy_max: f64) -> u32 {
        // No finite number of agents answers every contact in time.
        let service_level = service_level.min(0.999);
        fewest(|agents| {
            let performance = self.performance(agents);
            performance.service_level >= service_level && performance.occupancy <= occupancy_max
        })
    }

    fn erlang_c(&self, agents: u32) -> Performance {
        let (load, count) = (self.load(), f64::from(agents));
        let blocked = blocking(load, agents);
        let waiting = count * blocked / (count - load * (1.0 - blocked));
        let drain_rate = (count - load) / self.handle_s;
        Performance {
            waiting,
            service_level: 1.0 - waiting * (-drain_rate * self.threshold_s).exp(),
            abandoned: 0.0,
            wait_s: waiting / drain_rate,
            occupancy: load / count,
        }
    }

    fn erlang_a(&self, agents: u32, patience_s: f64) -> Performance {
        // Completions with all agents busy, and arrivals, both per mean patience.
        let (x, y) = (f64::from(agents) * patience_s / self.handle_s, self.rate * patience_s);
        let (blocked, ln_sum) = (blocking(self.load(), agents), ln_series(x, y));
        let waiting = blocked / (blocked + (1.0 - blocked) * (-ln_sum).exp());
        // The share of the waiting contacts that is answered after more than `wait_s`.
        let answered_after = |wait_s: f64| {
            let elapsed = wait_s / patience_s;
            let ln_decay = -y * (-elapsed).exp_m1() - (x + 1.0) * elapsed;
            x / (x + 1.0) * (ln_decay + ln_series(x + 1.0, y * (-elapsed).exp()) - ln_sum).exp()
        };
        let abandoned = (waiting * (1.0 - answered_after(0.0))).max(0.0);
        let late = waiting * answered_after(self.threshold_s);
        Performance {
            waiting,
            service_level: (1.0 - abandoned - late).clamp(0.0, 1.0),
            abandoned,
            wait_s: abandoned * patience_s,
            occupancy: (self.load() * (1.0 - abandoned) / f64::from(agents)).min(1.0),
        }
    }
}

/// Returns the smallest number that satisfies `is_enough`, which must be monotonic.
fn fewest(is_enough: impl Fn(u32) -> bool) -> u32 {
    const SEARCH_MAX: u32 = 1 << 24;
    let (mut low, mut high) = (0, 1);
    while high < SEARCH_MAX && !is_enough(high) {
        (low, high) = (high + 1, high * 2);
    }
    while low < high {
        let middle = low.midpoint(high);
        (low, high) = if is_enough(middle) { (low, middle) } else { (middle + 1, high) };
    }
    high
}

/// Returns the logarithm of Palm's series, the sum over k ≥ 0 of yᵏ / ((x + 1) ⋯ (x + k)).
fn ln_series(x: f64, y: f64) -> f64 {
    // The series is Γ(x + 1) eʸ y⁻ˣ P(x, y), and the regularised gamma function P is 1 from here on.
    if y > x + 10.0 * x.sqrt() + 50.0 {
        return ln_factorial(x) + y - x * y.ln();
    }
    let (mut sum, mut term, mut divisor) = (1.0, 1.0, x);
    while term > sum * f64::EPSILON {
        divisor += 1.0;
        term *= y / divisor;
        sum += term;
    }
    sum.ln()
}

/// Returns ln Γ(x + 1) by Stirling's series.
fn ln_factorial(x: f64) -> f64 {
    if x < 30.0 {
        return ln_factorial(x + 1.0) - (x + 1.0).ln();
    }
    let correction = 1.0 / (12.0 * x) - 1.0 / (360.0 * x.powi(3)) + 1.0 / (1_260.0 * x.powi(5));
    x * x.ln() - x + 0.5 * (std::f64::consts::TAU * x).ln() + correction
}
