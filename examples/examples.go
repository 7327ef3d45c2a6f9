// Package examples embeds sample configurations, so that programs can load them
// without the source tree.
package examples

import _ "embed" // for go:embed

// Controllers is controllers.crm: three controllers with virtual IPs, HAProxy and
// MariaDB, in the layout that Fuel deploys.
//
//go:embed controllers.crm
var Controllers []byte

// Fuel is fuel.crm: the controller resources that Fuel deploys, with the playground's
// fence device.
//
//go:embed fuel.crm
var Fuel []byte

// GuideController is ha-guide-controller.crm: MySQL and RabbitMQ on DRBD.
//
//go:embed ha-guide-controller.crm
var GuideController []byte
