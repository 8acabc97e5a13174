//! Figure sizes, for the screen or for print with a chosen font size.

/// The font size in drawing units. Figures are laid out in these units, and then scaled for print.
const FONT_SIZE: f64 = 12.0;

/// Millimetres in a typographic point.
const MM_PER_POINT: f64 = 25.4 / 72.0;

/// The size of a figure.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub(crate) struct Size {
    /// The width and height in drawing units.
    pub(in crate::report) units: [u32; 2],
    /// The printed length of a drawing unit, in millimetres. `None` on screen, where a unit is a
    /// pixel.
    pub(crate) mm_per_unit: Option<f64>,
}

impl Size {
    /// The size used in HTML reports.
    pub(crate) const SCREEN: Self = Self { units: [760, 320], mm_per_unit: None };

    /// The size of a chart within a page, on a phone.
    pub(in crate::report) const PHONE: Self = Self { units: [360, 270], mm_per_unit: None };

    /// The size of a chart that shares the width of a page with another.
    pub(in crate::report) const HALF_PAGE: Self = Self { units: [470, 240], mm_per_unit: None };

    /// The size of a chart that spans a page.
    pub(in crate::report) const FULL_PAGE: Self = Self { units: [980, 350], mm_per_unit: None };

    /// Returns the size of a printed figure of `width` by `height` millimetres, with text of
    /// `font_size` points.
    ///
    /// # Errors
    ///
    /// Returns a message if the figure is too small for that text.
    pub(crate) fn on_paper([width, height]: [f64; 2], font_size: f64) -> Result<Self, String> {
        let mm_per_unit = font_size * MM_PER_POINT / FONT_SIZE;
        let units = [width, height].map(|length| libm::round(length / mm_per_unit));
        // A smaller figure leaves no space for the plot itself.
        let min_units = [220.0, 180.0];
        if units[0] < min_units[0] || units[1] < min_units[1] {
            let [min_width, min_height] = min_units.map(|units| libm::ceil(units * mm_per_unit));
            return Err(format!(
                "text of {font_size} pt needs a figure of at least {min_width}x{min_height} mm; make the figure larger or the text \
                 smaller"
            ));
        }
        Ok(Self { units: units.map(|units| units as u32), mm_per_unit: Some(mm_per_unit) })
    }

    pub(in crate::report) const fn width(self) -> i32 {
        self.units[0] as i32
    }

    pub(in crate::report) const fn height(self) -> i32 {
        self.units[1] as i32
    }

    /// Whether the figure is too narrow for much text beside the plot.
    pub(crate) const fn is_narrow(self) -> bool {
        self.units[0] < 560
    }

    /// Returns whether a figure may be this high. On a screen, it can grow.
    pub(crate) const fn allows(self, height: i32) -> bool {
        self.mm_per_unit.is_none() || height <= self.height()
    }

    /// Formats a `length` in drawing units as the width or height of an SVG document.
    pub(super) fn format_length(self, length: f64) -> String {
        match self.mm_per_unit {
            Some(mm_per_unit) => format!("{:.1}mm", length * mm_per_unit),
            None => length.to_string(),
        }
    }

    /// Returns a size with the same width and the given `height`.
    pub(in crate::report) const fn with_height(self, height: u32) -> Self {
        Self { units: [self.units[0], height], mm_per_unit: self.mm_per_unit }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_text_has_the_requested_font_size() {
        let size = Size::on_paper([85.0, 60.0], 8.0).unwrap();
        assert_eq!(size.units, [361, 255]);
        let font_size = size.mm_per_unit.unwrap() * FONT_SIZE / MM_PER_POINT;
        assert!((font_size - 8.0).abs() < 1e-9, "{font_size}");
        let error = Size::on_paper([40.0, 30.0], 12.0).unwrap_err();
        assert!(error.starts_with("text of 12 pt needs a figure of at least 78x64 mm;"), "{error}");
    }
}
