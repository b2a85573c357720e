/** Data that released versions have stored, and servers of two versions side by side. */
package io.sandrift.acceptance.upgrade;
