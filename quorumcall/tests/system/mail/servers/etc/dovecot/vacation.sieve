require "vacation-seconds";
vacation :seconds 0 "I am on holiday.";
